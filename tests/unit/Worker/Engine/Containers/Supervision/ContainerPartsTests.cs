using System.Collections.Immutable;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Supervision;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Supervision;

/// <summary>The parts of a container's supervisor, each alone over a record on the disk.</summary>
public sealed class ContainerPartsTests : IAsyncDisposable
{
    private readonly FakeHost host;
    private readonly ContainerServices services;
    private readonly ContainerInbox inbox;

    public ContainerPartsTests()
    {
        ContainerServices? given = null;
        host = new FakeHost(wrap: s => given = s);
        services = given!;
        inbox = new ContainerInbox("c1", services.Log);
    }

    public ValueTask DisposeAsync() => host.DisposeAsync();

    [Fact]
    public async Task A_state_that_cannot_be_written_is_shown_at_once_and_written_later()
    {
        var recorded = Record(new StoredState(), createsDirectory: false);
        recorded.Keep(new StoredState { Status = ContainerStatus.Exited, ExitCode = 3 });
        Assert.Equal(3, recorded.Snapshot.State.ExitCode);
        Assert.StartsWith(
            "The state of container c1 could not be written to disk", Assert.Single(host.Log.Lines), StringComparison.Ordinal);

        recorded.Directory.Create();
        var running = inbox.RunAsync();
        await FakeHost.UntilAsync(() => recorded.Directory.ReadState() is { ExitCode: 3 }, "it is written");
        inbox.Close();
        await running;
        await recorded.CloseAsync();
    }

    [Fact]
    public void A_state_that_must_be_written_first_is_not_shown_when_it_cannot_be()
    {
        var recorded = Record(new StoredState(), createsDirectory: false);
        Assert.Throws<DirectoryNotFoundException>(() => recorded.Set(new StoredState { Status = ContainerStatus.Running }));
        Assert.Equal(ContainerStatus.Created, recorded.State.Status);
    }

    [Fact]
    public void Each_result_of_a_health_check_wakes_the_watchers_once_and_later_watchers_wait_for_the_next()
    {
        var recorded = Record(new StoredState { Status = ContainerStatus.Running });
        var first = recorded.Snapshot.HealthChanged;
        recorded.Keep(new ContainerHealth { Status = HealthStatus.Healthy });
        Assert.True(first.IsCompleted);
        Assert.Equal((HealthStatus.Healthy, false), (recorded.Snapshot.State.Health!.Status, recorded.Snapshot.HealthChanged.IsCompleted));

        recorded.EndHealthWatches();
        Assert.True(recorded.Snapshot.HealthChanged.IsCompleted);
    }

    [Fact]
    public async Task A_manager_gives_an_address_once_and_it_is_recorded_until_it_is_given_up()
    {
        var recorded = Record(new StoredState());
        var addresses = new ClusterAddresses(host.Cluster, recorded);
        ImmutableArray<EndpointRequest> wanted = [new() { NetworkId = "b" }, new() { NetworkId = FakeCluster.Network.Id }];
        var first = await addresses.FillAsync(wanted);
        Assert.Equal(["", "10.0.9.2"], first.Select(e => $"{e.Address}"));
        Assert.Equal("10.0.9.2", Assert.Single(recorded.Directory.ReadState()!.Attached).Address);

        host.Cluster.Away = true;
        Assert.Equal(first.Select(e => e.Address), (await addresses.FillAsync(wanted)).Select(e => e.Address));

        addresses.Release("another");
        Assert.Single(recorded.State.Attached);
        addresses.Release();
        Assert.Empty(recorded.State.Attached);
    }

    [Fact]
    public async Task A_failed_start_ends_the_sessions_that_waited_for_it_and_a_successful_one_leaves_them_to_their_clients()
    {
        var sessions = new List<FakeAttach>();
        host.Runtime.OnAttach = _ =>
        {
            sessions.Add(new FakeAttach());
            return sessions[^1];
        };
        var clients = new StdioClients(services, Record(new StoredState()));
        await clients.AttachAsync();
        clients.Started();
        await clients.AttachAsync();
        await clients.EndWaitingAsync();
        Assert.Equal([false, true], sessions.Select(s => s.Disposed));
    }

    private RecordedContainer Record(StoredState state, bool createsDirectory = true)
    {
        var container = new StoredContainer
        {
            Id = "c1", Name = "web", Created = DateTimeOffset.UnixEpoch, ImageId = "sha256:1",
            Config = new ContainerConfig { Image = "app:1" }, HostConfig = new HostConfig(),
        };
        var recorded = new RecordedContainer(services, inbox, container, state);
        if (createsDirectory)
            recorded.Directory.Create();
        return recorded;
    }
}
