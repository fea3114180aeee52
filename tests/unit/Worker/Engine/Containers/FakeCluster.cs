using System.Collections.Concurrent;
using System.Net;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

/// <summary>The managers, as containers see them: they have one network, unless they are away.</summary>
internal sealed class FakeCluster : IClusterNetworks
{
    private int given = 1;

    internal static HostNetwork Network { get; } = new() { Id = new string('n', 25), Name = "net", Driver = "overlay" };

    internal bool Away { get; set; }

    /// <summary>The addresses that were asked for and given.</summary>
    internal ConcurrentQueue<string> Given { get; } = new();

    public Task<HostNetwork?> FindAsync(string reference, CancellationToken stop)
    {
        RefuseAway();
        return Task.FromResult(reference == Network.Name ? Network : null);
    }

    public Task<AddressReservation> AttachAsync(StoredContainer container, EndpointRequest endpoint, CancellationToken stop)
    {
        RefuseAway();
        var address = endpoint.Address ?? new IPAddress([10, 0, 9, (byte)Interlocked.Increment(ref given)]);
        Given.Enqueue(address.ToString());
        return Task.FromResult(new AddressReservation(address.ToString(), null, () => { }));
    }

    public void Changed()
    {
    }

    private void RefuseAway()
    {
        if (Away)
            throw new NetworkException("no manager answers") { Fault = NetworkFault.Unreachable };
    }
}
