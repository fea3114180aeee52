using System.CommandLine;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Networking;

namespace Orchestrator.Cli.Commands.Swarms;

/// <summary>The flag of <c>swarm update</c> for the floating addresses.</summary>
internal sealed class FloatingFlag
{
    private const string Off = "none";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>An election takes 3 s, and its report two more.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    internal Option<string[]> Option { get; } = Flags.List(
        "--floating-address", $"Free address on the nodes' LAN that moves between them (one for IPv4, one for IPv6), or {Off}", "ip");

    internal SwarmSpec Apply(Invocation call, SwarmSpec spec) =>
        call.Has(Option) ? spec with { Floating = new() { Addresses = Read(call) } } : spec;

    /// <summary>Waits until each address has a holder, and no node has another one.</summary>
    /// <exception cref="CommandException">That does not happen.</exception>
    internal async Task WaitAsync(Invocation call, CancellationToken stop)
    {
        if (!call.Has(Option))
            return;
        var (wanted, since) = (Read(call), call.Now);

        for (; ; await Task.Delay(PollInterval, call.Shell.Time, stop))
        {
            var holders = (from node in await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop)
                           from own in NodeFloatingAddress.ListOf(node)
                           where own.IsHeld
                           select (own.Address, node.Description!.Hostname)).ToLookup(one => one.Address, one => one.Hostname);
            var open = holders.Select(held => held.Key).Union(wanted)
                .FirstOrDefault(address => holders[address].Count() != (wanted.Contains(address) ? 1 : 0));
            if (open is null)
            {
                await call.WarnAsync([.. wanted.Select(one => $"Node {holders[one].First()} holds the floating address {one}.")]);
                return;
            }

            if (call.Now - since > Timeout)
            {
                throw new CommandException($"the setting is stored, but {open} is held by "
                    + $"{string.Join(" and ", holders[open].DefaultIfEmpty("no node"))}: see \"orch problems\"");
            }
        }
    }

    private List<string> Read(Invocation call) => call.Get(Option) is [Off] ? [] :
    [
        .. call.Get(Option)!.SelectMany(value => value.Split(',', StringSplitOptions.TrimEntries))
            .Select(text => AddressText.TryRead(text, out var address) ? address.ToString() : text),
    ];
}
