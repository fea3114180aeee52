namespace Orchestrator.Tests.Acceptance.Eviction;

/// <summary>A database on a worker with 512 MiB.</summary>
public sealed class ShortageTests
{
    private const string DatabaseTask = "service ps db --no-trunc --format '{{.ID}} {{.CurrentState}} {{.Error}}'";

    [Fact]
    public async Task A_database_outlasts_a_build_a_console_and_a_service_which_then_finds_a_larger_node()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1", "--memory", "host2=512m");
        var (manager, small) = (lab.Orch(), lab.Orch("host2"));
        await manager.RunAsync("node update --availability pause host1");
        await manager.RunAsync($"service create --detach --init --name db --mount source=data,target=/data busybox:latest {Hold(220)}");
        var database = (await manager.EventuallyAsync(DatabaseTask, " Running ")).Split(' ')[0];
        await manager.EventuallyAsync("service logs db", "full");

        // Each worker is smaller than the database, and the shell ends with 0 without them.
        await small.WithInput("FROM busybox\nRUN for i in 1 2 3 4; do dd if=/dev/zero bs=90M count=1 | sleep 5 & done; wait\n")
            .RefusedAsync("build -q -", "this node ran out of memory, and a build gives way");
        await manager.ExitsAsync("exec db.1 dd if=/dev/zero of=/dev/null bs=400M count=1", 137);

        await manager.RunAsync($"service create --detach --init --name worker --restart-delay 1s busybox:latest {Hold(300)}");
        await manager.EventuallyAsync("service ps --no-trunc worker", "host2 .*killed because its node ran out of memory");
        await manager.EventuallyAsync("node inspect --pretty host2", @"ran out of memory.* service db \(2\d\d MiB\)");
        await manager.RunAsync("node update --availability active host1");
        await manager.EventuallyAsync(
            "service ps worker --filter desired-state=running --format '{{.Node}} {{.CurrentState}}'", "host1 Running");
        Assert.Matches($"^{database} Running [^:]* ago$", await manager.RunAsync(DatabaseTask));
    }

    [Fact]
    public async Task A_leak_with_a_volume_is_the_only_victim_beside_a_larger_program_and_a_small_one()
    {
        await using var lab = await LabCluster.UpAsync(1, "--memory", "600m");
        var orch = lab.Orch();
        foreach (var (name, mebibytes) in new[] { ("cache", 300), ("queue", 20) })
        {
            await orch.RunAsync($"service create --detach --init --name {name} busybox:latest {Hold(mebibytes)}");
            await orch.EventuallyAsync($"service logs {name}", "full");
        }

        await orch.RunAsync(
            "service create --detach --init --name leak --restart-condition none --mount source=uploads,target=/up busybox:latest sh -c "
            + "'date >/up/a; while head -c 2m /dev/zero; do usleep 100000; done | dd bs=600M count=1 iflag=fullblock of=/dev/null'");
        await orch.EventuallyAsync("node inspect --pretty host1", "ran out of memory, and service leak had to give way.* service leak \\(");
        Assert.Equal(["Running", "Running"], await orch.LinesAsync("service ps cache queue --format {{.DesiredState}}"));
    }

    /// <summary>The command of a program that holds this much memory, and logs when it has it.</summary>
    private static string Hold(int mebibytes) => "sh -c 'mkfifo /dev/shm/pipe; (head -c 1 /dev/shm/pipe >/dev/null; echo full) & "
        + $"exec dd if=/dev/zero bs={mebibytes}M count=1 1<>/dev/shm/pipe'";
}
