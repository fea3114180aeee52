namespace Orchestrator.Tests.Acceptance.Apps;

/// <summary>A deploy warns of what is new, and applies what it can.</summary>
public sealed class QuietDeployTests
{
    [Fact]
    public async Task A_local_run_is_named_once_and_its_record_changes_no_service()
    {
        await using var lab = await LabCluster.UpAsync(1);
        using var app = new AppFolder(lab, $$"""services: {db: { {{AppFolder.Idle}}, volumes: ["./db:/db"]} }""");
        await app.DeployAsync();
        await app.ExecAsync("db", "echo production >/db/ibdata1");
        var (tasks, history) = (await lab.TaskIdsAsync(), await app.Orch.RunAsync("stack history -q app"));

        app.Write("db/ibdata1", "laptop");
        await app.Orch.ShowsAsync($"{AppFolder.Deploy} -q", @"^WARNING: changes to \./db are not uploaded.*orch stack mounts app\s*$");
        await app.Orch.ShowsAsync($"{AppFolder.Deploy} -q", "^$");
        await app.Orch.ShowsAsync($"{AppFolder.Deploy} --dry-run", @"changes to \./db are not uploaded");
        await app.Orch.ShowsAsync("stack mounts app", @"Held back by the last deploy: changes to \./db are");
        Assert.Equal(tasks, await lab.TaskIdsAsync());
        Assert.Equal(history, await app.Orch.RunAsync("stack history -q app"));

        app.Write("db/ibdata1", "second run");
        await app.DeployAsync(@"changes to \./db are not uploaded");
    }

    [Fact]
    public async Task Replicas_on_one_node_follow_the_device_of_their_volume_in_a_deploy_and_a_rollback()
    {
        await using var lab = await LabCluster.UpAsync(1);
        using var shares = new TemporaryDirectory();
        foreach (var share in new[] { "old", "new" })
            File.WriteAllText(Path.Combine(Directory.CreateDirectory(shares[share]).FullName, "name"), share);
        using var app = new AppFolder(lab, $$"""
            services:
              web: { {{AppFolder.Idle}}, volumes: ["media:/media"], deploy: {replicas: 2} }
            volumes: {media: {driver_opts: {type: none, o: bind, device: {{shares["old"]}} } } }
            """);
        await app.DeployAsync();
        app.Edit(shares["old"], shares["new"]);
        await app.DeployAsync();
        Assert.Equal(("new", "new"), (await app.ExecAsync("web.1", "cat /media/name"), await app.ExecAsync("web.2", "cat /media/name")));
        await app.Orch.RunAsync("stack rollback app");
        Assert.Equal(("old", "old"), (await app.ExecAsync("web.1", "cat /media/name"), await app.ExecAsync("web.2", "cat /media/name")));
    }
}
