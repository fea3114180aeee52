using System.Net;
using System.Net.Sockets;
using Orchestrator.Manager.Routes.Acme.Protocol;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>The world outside the cluster, as the loop of certificates uses it. Tests replace each part.</summary>
internal sealed record AcmeServices
{
    /// <summary>Makes the handler for requests to an authority, from the PEM roots that it is trusted by.</summary>
    internal Func<string?, HttpMessageHandler> Connect { get; init; } = AcmeTransport.Connect;

    /// <summary>Returns a name's addresses; none if the name does not exist.</summary>
    /// <exception cref="SocketException">The resolver has failed.</exception>
    internal Func<string, CancellationToken, Task<IPAddress[]>> Resolve { get; init; } = ResolveAsync;

    /// <summary>Runs a hook to its end.</summary>
    /// <exception cref="AcmeException">It could not be run, or has failed.</exception>
    internal Func<DnsHookCall, CancellationToken, Task> RunHook { get; init; } =
        new DnsHooks(DnsHooks.DefaultDirectory, TimeProvider.System).RunAsync;

    internal static AcmeServices Create(IReadOnlyList<string> ownClient, TimeProvider time) =>
        new() { RunHook = DnsChallenges.Create(ownClient, time).RunAsync };

    private static async Task<IPAddress[]> ResolveAsync(string host, CancellationToken stop)
    {
        try
        {
            return await Dns.GetHostAddressesAsync(host, stop);
        }
        catch (SocketException unknown) when (unknown.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData)
        {
            return [];
        }
    }
}
