using System.Net;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Swarms;

/// <summary>The advice of <c>swarm init</c> and <c>swarm join</c> to encrypt a cluster whose nodes use public addresses.</summary>
internal static class EncryptAdvice
{
    private const int MaxPolls = 40;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <param name="dataPath">The value of <c>--data-path-addr</c>, which the tunnels use. An interface counts as private.</param>
    internal static async Task WriteAsync(Invocation call, string? dataPath, CancellationToken stop)
    {
        for (var poll = 1; ; poll++)
        {
            var swarm = (await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm;
            IEnumerable<string> used = dataPath is null ? swarm.RemoteManagers.Select(m => m.Addr).Prepend(swarm.NodeAddr) : [dataPath];
            if (used.Select(AddressIn).FirstOrDefault(IsPublic) is not { } address)
                return;
            if (swarm.Encryption == "off")
            {
                await call.WarnAsync([
                    $"WARNING: the cluster uses the public address {address}, and the traffic of its containers between nodes is not "
                        + "encrypted: run \"orch swarm update --encrypt\" on a manager",
                ]);
            }

            // A worker learns the state from its first table, a moment after it has joined.
            if (swarm.Encryption is not null || poll == MaxPolls)
                return;
            await Task.Delay(PollInterval, call.Shell.Time, stop);
        }
    }

    private static bool IsPublic(IPAddress? address) => address is not null && !AddressScope.IsPrivate(address);

    private static IPAddress? AddressIn(string text) => AddressText.TryRead(text, out var address) ? address
        : AddressText.TryReadEndPoint(text, out var endpoint) ? endpoint.Address : null;
}
