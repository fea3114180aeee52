using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Tests.Integration.Network.Firewalls;

/// <summary>A host with a network, in a cluster with the host at the other end of its wire.</summary>
internal sealed class FirewallWorld(NetworkWorld host, FirewallWorld.SkippingClock clock) : IAsyncDisposable
{
    internal NetworkWorld Host => host;

    /// <summary>The messages of the conditions that were raised at the last check.</summary>
    internal IEnumerable<string> Messages => Conditions.Select(condition => condition.Message);

    private IEnumerable<NodeCondition> Conditions => host.Conditions.Current.Where(c => c.Type == ConditionTypes.FirewallBlocks);

    internal static async Task<FirewallWorld> CreateAsync()
    {
        var clock = new SkippingClock();
        return new(await NetworkWorld.CreateAsync(time: clock), clock);
    }

    internal async Task JoinAsync(bool encrypted, params IPAddress[] morePeers)
    {
        await host.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        host.Networks.Firewall.UseClusterPort($"{NetworkWorld.HostAddress}", 2377);
        await host.Networks.ApplyTunnelsAsync(
            new TunnelTable
            {
                Local = NetworkWorld.HostAddress, Port = 4789, Peers = [NetworkWorld.OutsideAddress, .. morePeers],
                Networks = [new("web", 4100) { IsEncrypted = encrypted }],
            },
            TestContext.Current.CancellationToken);
    }

    internal string Run(string script) => NetworkWorld.In(host.HostNs, "sh", "-ec", script);

    /// <summary>Does what the daemon's loops do after a change, and returns the subjects of the conditions.</summary>
    internal async Task<string> CheckAsync()
    {
        await host.Networks.FollowHostAsync();
        await host.Networks.Firewall.CheckAsync(TestContext.Current.CancellationToken);
        clock.Skip();
        await host.Networks.Firewall.CheckAsync(TestContext.Current.CancellationToken);
        return string.Join(' ', Conditions.Select(condition => condition.Subject));
    }

    /// <summary>Runs the commands that the conditions name.</summary>
    internal void FollowAdvice() => Run(string.Join('\n', Messages.Select(message => message.Split("to fix it: ")[1])));

    public ValueTask DisposeAsync() => host.DisposeAsync();

    internal sealed class SkippingClock : TimeProvider
    {
        private long skipped;

        public override long GetTimestamp() => System.GetTimestamp() + Interlocked.Read(ref skipped);

        internal void Skip() => Interlocked.Add(ref skipped, 3 * TimestampFrequency);
    }
}
