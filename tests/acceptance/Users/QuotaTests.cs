namespace Orchestrator.Tests.Acceptance.Users;

/// <summary>A deployer's quota on two real nodes. The refusals' advice is typed as it stands.</summary>
public sealed class QuotaTests
{
    private const string ReadLimits = "cd /sys/fs/cgroup; cat memory.max cpu.max memory/memory.limit_in_bytes cpu/cpu.cfs_quota_us; true";
    private const string Leak = "head -c 200m /dev/zero | tail";

    [Fact]
    public async Task The_limits_of_a_quota_hold_on_the_nodes()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        var admin = lab.Orch();
        var token = await admin.RunAsync("user create ann --role deployer --stack shop --quota memory=100m,cpus=1,replicas=4,disk=40m");
        var ann = lab.Inside("switch").With($"env -C {work.Path} HOME={work.Path} no_proxy=* ORCH_TOKEN={token} '{OrchBinary.Path}'");

        await ann.WithInput(Stack("")).RefusedAsync("stack deploy -c - shop", "add \"mem_limit: 50m\" and \"cpus: 0.5\"");
        await ann.WithInput(Stack("mem_limit: 32m, cpus: 0.25,")).RunAsync("stack deploy -c - shop");
        await ann.RefusedAsync("service scale shop_db=3", @"Asked: 64MiB more, in use: 64MiB \(shop 64MiB\), allowed: 100MiB");
        await MemoryAndCpuHoldAsync(ann);
        await CommandsCountWhileTheyRunAsync(ann);
        await WriterIsPausedUntilTheStacksFitAsync(lab, ann);
        await NextTaskOfAGrownVolumeIsRefusedAsync(ann);
        await admin.RunAsync("user update ann --quota none");
        await ann.RunAsync("service scale -d shop_web=5");
    }

    private static string Stack(string limits) => $$$"""
        services:
          db: { {{{limits}}} image: busybox, init: true, command: [sleep, 1d], volumes: ['data:/data'],
            deploy: {placement: {constraints: [node.hostname==host1]}} }
          web: { {{{limits}}} image: busybox, init: true, command: [sleep, 1d],
            deploy: {placement: {constraints: [node.hostname==host2]}} }
        volumes: {data: {}}
        """;

    private static async Task MemoryAndCpuHoldAsync(CommandRunner ann)
    {
        await ann.ShowsAsync($"exec shop_web sh -c '{ReadLimits}'", @"^33554432\s+25000\b");
        await ann.ExitsAsync($"exec shop_web sh -c '{Leak}'", 137);
        await ann.WithInput($"FROM busybox\nRUN {ReadLimits}\nRUN {Leak}\n")
            .RefusedAsync("build --memory 1g -t shop_app -", @"104857600.*\b100000\b.*137");
    }

    private static async Task CommandsCountWhileTheyRunAsync(CommandRunner ann)
    {
        var command = ann.RunAsync("service run shop_db -- sh -c 'until rm /data/end; do sleep 0.2; done'");
        await ann.EventuallyAsync("user whoami", "memory 96MiB/100MiB, cpus 0.75/1, replicas 3/4");
        await ann.RefusedAsync("service run shop_web -- true", "Asked: 32MiB more, in use: 96MiB");
        await ann.RunAsync("exec shop_db touch /data/end");
        await command;
        await ann.RunAsync("service run shop_web -- true");
    }

    /// <summary>Neither node's data exceeds the quota alone.</summary>
    private static async Task WriterIsPausedUntilTheStacksFitAsync(LabCluster lab, CommandRunner ann)
    {
        const string Paused = "ps --filter status=paused --format {{.Names}}";
        var admin = lab.Orch();
        await ann.RunAsync("exec shop_web sh -c 'head -c 25m /dev/zero >/cache'");
        await admin.EventuallyAsync("user ls", "disk 25MiB/40MiB");
        await ann.RunAsync("exec -d shop_db sh -c 'for i in $(seq 38); do head -c 1m /dev/zero >>/data/dump; sleep 0.4; done'");
        await ann.EventuallyAsync("user whoami", "paused: shop_db$");
        await Wait.UntilAsync(async () => Assert.Contains("rm FILE", (await ann.TryAsync("problems")).Output, StringComparison.Ordinal));
        await ann.RunAsync("exec shop_web true");
        await ann.RefusedAsync("service scale shop_web=2", "disk quota of user ann is exceeded");

        await lab.CrashDaemonsAsync("host1");
        await admin.EventuallyAsync("node inspect --pretty host1", "take more than its disk quota");
        await admin.ShowsAsync(Paused, @"^shop_db\S+$");
        await ann.RunAsync("service run shop_db -- rm /data/dump");
        await admin.EventuallyAsync(Paused, "^$");

        await ann.RunAsync("exec -d shop_web sh -c 'while head -c 1m /dev/zero >>/cache; do sleep 0.1; done'");
        await ann.EventuallyAsync("user whoami", "paused: .*shop_web$");
        await ann.RunAsync("service update --force shop_web");
        await ann.EventuallyAsync("user whoami", "/40MiB$");
        await admin.EventuallyAsync("problems", "No problems");
    }

    /// <summary>The first run may end or be paused, so nothing waits for it. Its successor must not start.</summary>
    private static async Task NextTaskOfAGrownVolumeIsRefusedAsync(CommandRunner ann)
    {
        await ann.RunAsync("service create -d --name shop_dump --label com.docker.stack.namespace=shop --limit-memory 32m --limit-cpu 0.25 "
            + "--constraint node.hostname==host1 --mount source=shop_data,target=/data --restart-delay 1s busybox "
            + "sh -c 'fallocate -l 50m /data/$HOSTNAME'");
        await ann.EventuallyAsync("user whoami", @"disk [5-9]\d[.\d]*MiB/40MiB");
        await ann.RunAsync("service update -d --force shop_dump");
        await ann.EventuallyAsync("service ps --no-trunc shop_dump", "volume shop_data has grown beyond the disk quota of user ann");
    }
}
