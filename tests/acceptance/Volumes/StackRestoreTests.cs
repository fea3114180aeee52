namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>
/// <c>db</c> has rows and an empty anonymous volume, <c>web</c> has uploads in another repository, and <c>cache</c> has an empty volume.
/// </summary>
public sealed class StackRestoreTests
{
    [Fact]
    public async Task A_stack_gets_one_backup_as_a_whole_and_stays_stopped_on_a_part_of_it()
    {
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        var orch = lab.Orch();
        await DeployAsync(lab, folder, db: "node.hostname == host1", web: "node.hostname == host2");
        await WriteAsync(orch, "saved");
        await orch.RunAsync("volume backup shop");
        var snapshot = await orch.RunAsync("volume snapshots --quiet shop_uploads");
        await WriteAsync(orch, "later");
        await orch.RunAsync("volume backup shop_rows");

        await orch.RefusedAsync("volume restore --node host1 shop", "nothing was changed: .*shop_uploads.*constraints");
        await HasAsync(orch, "later", "later");

        var (index, hidden) = (folder.At("uploads/index"), folder.At("index"));
        Directory.Move(index, hidden);
        Directory.CreateDirectory(index);
        var failed = await orch.TryAsync("volume restore shop");
        TestContext.Current.TestOutputHelper?.WriteLine(failed.Output + failed.Error);
        Assert.Equal(1, failed.ExitCode);
        Assert.Matches("(?s)stays stopped.*\n  shop_rows +is restored\n.*  shop_uploads +is unchanged\n", failed.Error);
        await orch.ShowsAsync("service ps -q --filter desired-state=running shop_db shop_web shop_cache", "^$");
        await TypeAsync(orch, failed.Error, "To undo it: ");
        await HasAsync(orch, "later", "later");

        Directory.Delete(index);
        Directory.Move(hidden, index);
        await orch.ShowsAsync($"volume restore shop {snapshot}", "Stack shop is restored");
        await HasAsync(orch, "saved", "saved");

        await orch.ShowsAsync("volume restore shop_uploads", $"are not restored: shop_rows.* orch volume restore shop {snapshot}");
    }

    [Fact]
    public async Task A_volume_that_has_become_empty_is_restored_empty_and_takes_no_other_volume_back()
    {
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(1);
        var orch = lab.Orch();
        await DeployAsync(lab, folder, db: "node.role == manager", web: "node.role == manager");
        await orch.RunAsync("exec shop_cache touch /data/mail");
        foreach (var day in new[] { "first", "second", "third" })
        {
            await WriteAsync(orch, day);
            await orch.RunAsync("volume backup shop");
            await orch.RunAsync("exec shop_cache rm -f /data/mail");
        }

        await WriteAsync(orch, "later");
        await orch.RunAsync("exec shop_cache touch /data/later");
        await orch.RunAsync("volume restore shop");

        await HasAsync(orch, "third", "third");
        Assert.Equal("", await orch.EventuallyAsync("exec shop_cache ls -A /data"));
    }

    [Theory]
    [InlineData("shop")]
    [InlineData("shop_rows", "shop_uploads", "shop_spool")]
    public async Task An_empty_volume_holds_no_recovery_back(params string[] names)
    {
        using var folder = new ScratchFolder();
        await File.WriteAllTextAsync(folder.At("passphrase"), "a long passphrase");
        var file = $"--passphrase-file {folder.At("passphrase")} {folder.At("swarm.backup")}";
        await using (var lost = await LabCluster.UpAsync(1))
        {
            await DeployAsync(lost, folder, db: "node.role == manager", web: "node.role == manager");
            await WriteAsync(lost.Orch(), "saved");
            await lost.Orch().RunAsync("volume backup shop");
            await lost.Orch().RunAsync($"swarm backup {file}");
        }

        await using var lab = await LabCluster.UpAsync(1);
        var orch = lab.Orch();
        await orch.RunAsync("swarm leave --force");
        var printed = await orch.RunAsync($"swarm restore {file}");
        await orch.EventuallyAsync("volume inspect shop_spool", "vanished");
        foreach (var name in names)
        {
            Assert.Matches($@"(?m)^    orch volume restore {name}\b", printed);
            await orch.RunAsync($"volume restore {name}");
        }

        await HasAsync(orch, "saved", "saved");
        await orch.EventuallyAsync("exec shop_cache true");
    }

    private static async Task DeployAsync(LabCluster lab, ScratchFolder folder, string db, string web)
    {
        await lab.Orch().WithInput("a password").RunAsync("secret create password -");
        await lab.DeployAsync("host1", "shop", $$"""
            x-orch: {volumes: {backup: {to: {{folder.At("rows")}}, password: password} } }
            x-idle: &idle {image: "busybox:latest", init: true, command: [sleep, infinity]}
            services:
              db:
                <<: *idle
                volumes: [rows:/data, /anonymous]
                deploy: {update_config: {monitor: 1ms}, placement: {constraints: [{{db}}]} }
              web:
                <<: *idle
                volumes: [uploads:/data]
                depends_on: [db]
                deploy: {update_config: {monitor: 1ms}, placement: {constraints: [{{web}}]} }
              cache:
                <<: *idle
                volumes: [spool:/data]
                deploy: {update_config: {monitor: 1ms} }
            volumes:
              rows:
              spool:
              uploads: {x-orch: {backup: {to: {{folder.At("uploads")}}, password: password} } }
            secrets: {password: {external: true} }
            """, "--resolve-image", "never");
    }

    private static async Task WriteAsync(CommandRunner orch, string text)
    {
        foreach (var service in new[] { "shop_db", "shop_web" })
            await orch.RunAsync($"exec {service} sh -c 'echo {text} >/data/file'");
    }

    private static async Task HasAsync(CommandRunner orch, string rows, string uploads) => Assert.Equal(
        (rows, uploads),
        (await orch.EventuallyAsync("exec shop_db cat /data/file"), await orch.EventuallyAsync("exec shop_web cat /data/file")));

    private static async Task TypeAsync(CommandRunner orch, string printed, string heading)
    {
        var line = printed.Split('\n').Single(one => one.StartsWith(heading, StringComparison.Ordinal));
        foreach (var command in line[heading.Length..].Split(" && "))
            await orch.RunAsync(command["orch ".Length..]);
    }
}
