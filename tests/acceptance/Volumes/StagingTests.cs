namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>
/// The stacks <c>prod</c> and <c>staging</c> run on a worker. Their task counts in two volumes, of which only production's have backups.
/// </summary>
public sealed class StagingTests
{
    private const string Counter = "[ -e /data/n ] && while :; do sleep 1; done; "
        + "i=0; while :; do i=$$((i+1)); echo $$i >>/log/n; echo $$i >>/data/n; sleep 0.01; done";

    [Fact]
    public async Task A_deployer_fills_staging_with_one_instant_of_production_and_the_copies_for_backups_go_with_their_setting()
    {
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        var orch = lab.Orch();
        await orch.WithInput("a password").RunAsync("secret create password -");
        await DeployAsync(lab, "prod", $"{{x-orch: {{backup: {{to: {folder.At("repository")}, password: password}}}}}}");
        await DeployAsync(lab, "staging", "{}");
        var production = await TaskAsync(orch, "prod");
        await orch.ShowsAsync("volume backup prod_log", "volume prod_log in .*\n.*volume prod_data in");
        await orch.ShowsAsync("volume ls --all", "prod_data@backup-cache");

        var stranger = await DeployerAsync(lab, "other", "--stack staging");
        await stranger.RefusedAsync("volume restore staging_data --of prod_data", "volume prod_data is not one of the user's stacks");
        var id = await orch.RunAsync("volume snapshots --quiet prod_data");
        await stranger.RefusedAsync($"volume cat prod_data {id} n", "needs a grant");
        var deployer = await DeployerAsync(lab, "ci", "--stack staging --stack prod");
        await deployer.ShowsAsync("volume restore staging_data --of prod_data", "along with staging_log");

        var saved = (await deployer.LinesAsync("volume cat prod_data latest n"))[^1];
        var counts = (await orch.EventuallyAsync("exec staging_db.1 tail -qn1 /data/n /log/n")).Split('\n').Select(int.Parse).ToList();
        Assert.Equal(saved, $"{counts[0]}");
        Assert.InRange(counts[1] - counts[0], 0, 1);
        Assert.Equal(production, await TaskAsync(orch, "prod"));
        await orch.RunAsync($"volume restore yesterday {id} --from {folder.At("repository")} --password password --node host1");
        await orch.ShowsAsync("run --rm --volume yesterday:/data busybox:latest tail -n1 /data/n", $"^{saved}$");

        await DeployAsync(lab, "prod", "{}");
        await Shell.EventuallyAsync(
            "no copy for backups", () => orch.RunAsync("volume ls --all"), list => !list.Contains("@backup", StringComparison.Ordinal));
    }

    private static Task<string> TaskAsync(CommandRunner orch, string stack) =>
        orch.EventuallyAsync($"service ps --filter desired-state=running --format '{{{{.ID}}}} {{{{.Node}}}}' {stack}_db", "host2");

    private static async Task<CommandRunner> DeployerAsync(LabCluster lab, string name, string flags) => lab.Inside("switch").With("orch")
        .WithVariable("ORCH_TOKEN", await lab.Orch().RunAsync($"user create {name} --role deployer {flags}"));

    private static Task DeployAsync(LabCluster lab, string stack, string volume) => lab.DeployAsync("host1", stack, $$"""
        services:
          db:
            image: busybox:latest
            init: true
            command: [sh, -c, "{{Counter}}"]
            volumes: [data:/data, log:/log]
            deploy:
              update_config: {monitor: 1ms}
              placement: {constraints: [node.role==worker]}
        volumes: {data: {{volume}}, log: {{volume}} }
        secrets:
          password: {external: true}
        """, "--resolve-image", "never");
}
