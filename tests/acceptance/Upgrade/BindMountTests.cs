using Orchestrator.Shared.Hosting;
using Orchestrator.Tests.Acceptance.Apps;

namespace Orchestrator.Tests.Acceptance.Upgrade;

public sealed class BindMountTests
{
    private const string Compose = $$"""
        services:
          db: {{{AppFolder.Idle}}, volumes: ["./data:/data", "./db.conf:/db.conf:ro", "/anonymous", "./html:/html", "./motd:/motd:ro"]}
          web: {{{AppFolder.Idle}}, volumes: ["uploads:/uploads", "/var/run/docker.sock:/var/run/docker.sock"], deploy: {replicas: 2} }
        volumes: {uploads: }
        """;

    [Fact]
    public async Task A_stack_of_the_last_release_is_deployed_again_from_another_checkout_and_no_task_restarts()
    {
        await using var lab = await LabCluster.PlanAsync();
        await lab.Control(ReleasedBinary.Path, "up").RunAsync("2 --managers 1");
        using var first = CheckOut(lab);
        foreach (var host in lab.Hosts)
            await lab.ScriptAsync(host, $"mkdir -p {first.At("data")}; echo {host} >{first.At("db.conf")}");
        await first.Local.RunAsync($"'{ReleasedBinary.Path}' -H unix://{lab.Socket("host1")} stack deploy -c compose.yml app");
        await first.ExecAsync("db", "echo rows | tee /data/db /anonymous/db /html/upload");
        var tasks = await lab.TaskIdsAsync();

        await lab.RestartDaemonsAsync("host2", "host1");
        await lab.Orch().EventuallyAsync("node ls --format {{.EngineVersion}}", $"^{Release.Version}\n{Release.Version}$");
        using var second = CheckOut(lab);
        second.Write("data/db", "the laptop's\n");
        await second.DeployAsync();
        Assert.Equal(tasks, await lab.TaskIdsAsync());
        Assert.Equal("rows\nrows\nrows\npage\nhello", await second.ExecAsync("db", "cat /data/db /anonymous/db /html/upload /html/index /motd"));
    }

    private static AppFolder CheckOut(LabCluster lab)
    {
        var folder = new AppFolder(lab, Compose);
        folder.Write("html/index", "page\n");
        folder.Write("motd", "hello\n");
        return folder;
    }
}
