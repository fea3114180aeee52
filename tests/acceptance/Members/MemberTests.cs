namespace Orchestrator.Tests.Acceptance.Members;

/// <summary>Services whose replicas are members. The examples run on four hosts, under writes, with images of Debian's packages.</summary>
public sealed class MemberTests(ITestOutputHelper output)
{
    [Fact]
    public Task Etcd_keeps_every_acknowledged_write_through_an_update_a_drain_and_a_power_cut() => RunAsync("etcd", lab => new Etcd(lab));

    [Fact]
    public Task RabbitMQ_keeps_every_acknowledged_message() => RunAsync("rabbitmq", lab => new RabbitMq(lab));

    [Fact]
    public Task Redis_keeps_every_acknowledged_write_and_its_addresses() => RunAsync("redis", lab => new Redis(lab));

    [Fact]
    public async Task Each_member_keeps_its_name_and_its_volume_through_a_drain()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        var orch = lab.Orch();
        await lab.DeployAsync("host1", "kv", """
            services:
              store:
                image: busybox:latest
                init: true
                command: [sh, -c, "hostname >>/data/starts; exec httpd -f -h /data"]
                hostname: store-{{.Task.Slot}}
                volumes: [member:/data]
                deploy: {replicas: 2}
            volumes:
              member: {name: "{{.Service.Name}}-{{.Task.Slot}}"}
            """);
        var moved = (await lab.LiveTasksAsync()).Single(task => task.Slot == 2);
        await orch.EventuallyAsync("exec kv_store.1 timeout 2 wget -qO- http://store-2/starts", "^store-2$");

        await orch.RunAsync($"node update --availability drain {moved.NodeId}");

        await orch.EventuallyAsync("exec kv_store.1 timeout 2 wget -qO- http://store-2/starts", "^store-2\nstore-2$");
        await orch.EventuallyAsync("exec kv_store.2 timeout 2 wget -qO- http://store-1/starts", "^store-1$");
    }

    private async Task RunAsync(string image, Func<LabCluster, ClusteredProgram> create)
    {
        await using var lab = await LabCluster.UpAsync(4);
        await using var disks = await LabDisks.AttachAsync(lab);
        await lab.MakeImageAsync("host1", "members", image);
        (await lab.LabAsync("load", "--from", "host1", $"demo-{image}:latest")).Succeeded();
        await lab.Orch().EventuallyAsync("node ls --format {{.Status}}", @"^(Ready\s*){4}$");
        var program = create(lab);
        await DeployAsync(program, version: 1);
        await program.PrepareAsync();
        var addresses = await AddressesAsync(lab);
        HashSet<string> stored = [];
        await using var writer = new Repeater(async number =>
        {
            await program.WriteAsync($"{number}");
            return $"{number}";
        });

        await StepAsync("first deploy", minServing: 3, () => Task.CompletedTask);
        await StepAsync("rolling update", minServing: 2, () => DeployAsync(program, version: 2));
        await StepAsync("drain", minServing: 2, async () =>
        {
            var node = (await lab.LiveTasksAsync())[0].NodeId;
            await lab.Orch().RunAsync($"node update --availability drain {node}");
            await Wait.UntilAsync(async () => Assert.DoesNotContain(await lab.LiveTasksAsync(), task => task.NodeId == node));
        });
        await StepAsync("power cut of all hosts", minServing: 0, async () =>
        {
            var before = (await lab.LiveTasksAsync()).Select(task => task.Id).ToList();
            await disks.PowerOffAsync([.. lab.Hosts]);
            await disks.PowerOnAsync([.. lab.Hosts]);
            await Wait.UntilAsync(async () => Assert.DoesNotContain(await lab.LiveTasksAsync(), task => before.Contains(task.Id)));
        });

        async Task StepAsync(string name, int minServing, Func<Task> step)
        {
            await using var serving = new Repeater(async _ => $"{await CountServingAsync(lab)}", pause: 0.5);
            await step();
            await Wait.UntilAsync(async () => Assert.Equal(3, await CountServingAsync(lab)));
            await Wait.UntilAsync(async () => Assert.Equal(3, await program.CountAsync()));
            await writer.ProgressAsync();
            output.WriteLine($"{name}: {writer}");
            var acknowledged = writer.Responses;
            await Wait.UntilAsync(async () =>
            {
                stored.UnionWith(await program.ReadAsync());
                Assert.Empty(acknowledged.Except(stored));
            });
            Assert.InRange(serving.Responses.Min(count => int.Parse(count)), minServing, 3);
            if (program is Redis)
                Assert.Equal(addresses, await AddressesAsync(lab));
        }
    }

    /// <summary>Each member of RabbitMQ can take minutes to start.</summary>
    private static Task DeployAsync(ClusteredProgram program, int version) => (program.Lab.Orch() with { Timeout = 3 * Wait.Timeout })
        .WithVariable("COOKIE", "cookie").WithVariable("PASSWORD", RabbitMq.Password)
        .WithInput($"""
            services:
              {program.Service}:
                ports: ["{program.Port}:{program.Port}"]
                environment: [VERSION={version}]
                {program.Keys}
            """)
        .DeployFileAsync($"examples/stacks/{program.File}", "-c - members");

    private static async Task<int> CountServingAsync(LabCluster lab) => (await lab.LiveTasksAsync()).Count(task => task.IsServing());

    private static async Task<string[]> AddressesAsync(LabCluster lab) =>
        [.. (await lab.LiveTasksAsync()).Select(task => task.NetworksAttachments[0].Addresses[0])];
}
