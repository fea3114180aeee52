using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Agent;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class AttachedContainersTests : IAsyncDisposable
{
    private static readonly NodeId Me = new("node1");
    private static readonly string Net = new('n', 25);

    private readonly FakeManager manager = new();
    private readonly CancellationTokenSource ends = new();
    private readonly List<ContainerSnapshot> containers = [];
    private readonly AttachedContainers attached;
    private Task running = Task.CompletedTask;

    public AttachedContainersTests() => attached = new(() => [.. containers], TimeProvider.System, NullLogger.Instance);

    [Fact]
    public async Task A_host_in_no_cluster_knows_none_of_its_networks() => Assert.Null(await attached.FindAsync("net", ends.Token));

    [Fact]
    public async Task A_node_whose_agent_has_not_started_waits_for_a_session_and_then_refuses()
    {
        var time = new FakeTimeProvider();
        var booting = new AttachedContainers(() => [], time, NullLogger.Instance);
        booting.Enter(manager, Me);
        var found = booting.FindAsync("net", ends.Token);
        Assert.False(found.IsCompleted);
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(NetworkFault.Unreachable, (await Assert.ThrowsAsync<NetworkException>(() => found)).Fault);
    }

    [Fact]
    public async Task Each_session_gets_the_existing_attachments_and_none_that_never_came_to_exist()
    {
        containers.Add(Snapshot("old", new StoredAttachment(Net, "10.0.9.9", ["old"])));
        Run();
        await FakeHost.UntilAsync(() => manager.Attached.Count == 1, "the manager knows it");
        Assert.Equal("10.0.9.9", manager.Attached["old"].Address);

        using (var given = await attached.AttachAsync(
            Snapshot("new").Container, new EndpointRequest { NetworkId = Net, Aliases = ["new"] }, ends.Token))
        {
            Assert.Equal("10.0.9.3", given.Address);
            attached.Begin("another"); // until it is on record, it counts all the same
            await FakeHost.UntilAsync(
                () => manager.Attached.GetValueOrDefault("new")?.Address == "10.0.9.3", "the next manager knows its address");
        }

        await FakeHost.UntilAsync(() => manager.Attached.Count == 1, "it is forgotten, for no record has it");
    }

    [Fact]
    public async Task An_address_is_given_when_its_network_exists_here()
    {
        Run();
        manager.Send(complete: true, []); // the message that brings the network: number 1
        var asked = attached.AttachAsync(Snapshot("new").Container, new EndpointRequest { NetworkId = Net }, ends.Token);
        await FakeHost.UntilAsync(() => manager.Attached.Count == 1, "the manager knows it");
        await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, ends.Token);
        Assert.False(asked.IsCompleted);
        attached.OnApplied(1);
        (await asked).Dispose();
    }

    [Fact]
    public async Task A_request_while_the_node_leaves_is_refused_with_that_reason()
    {
        Run();
        manager.Send(complete: true, []);
        var asked = attached.AttachAsync(Snapshot("new").Container, new EndpointRequest { NetworkId = Net }, CancellationToken.None);
        await FakeHost.UntilAsync(() => manager.Attached.Count == 1, "the manager knows it");
        await ends.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        attached.Leave();
        Assert.Equal(NetworkFault.Unreachable, (await Assert.ThrowsAsync<NetworkException>(() => asked)).Fault);
    }

    public async ValueTask DisposeAsync()
    {
        await ends.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ends.Dispose();
    }

    private void Run()
    {
        attached.Enter(manager, Me);
        running = attached.RunAsync(ends.Token);
        attached.Begin("s");
    }

    private static ContainerSnapshot Snapshot(string id, params StoredAttachment[] attached) => new(
        new StoredContainer { Id = id, Name = id, Created = default, ImageId = "", Config = new(), HostConfig = new() },
        new StoredState { Attached = attached },
        Task.CompletedTask);
}
