using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Applies <c>mac_address</c> on macvlan networks, where other machines see it. Elsewhere the key gives a warning.</summary>
internal sealed class MacAddressRule(IReadOnlyList<ComposeNetwork> networks, ProblemList problems)
{
    private const string NoMacvlan =
        "the nodes derive a task's MAC address from its IP address to reach it, except on a macvlan network that the file creates";

    /// <summary>In the mode passthru, a container has the address of the parent.</summary>
    private readonly HashSet<string> macvlans = networks
        .Where(network => network is { Driver: MacvlanOptions.Driver, External: false })
        .Where(network => network.DriverOpts.GetValueOrDefault(MacvlanOptions.Mode) != "passthru")
        .Select(network => network.Key).ToHashSet(StringComparer.Ordinal);

    /// <summary>The service's own key is for its first macvlan network, unless that attachment has the key too.</summary>
    internal ComposeService Apply(ComposeService service)
    {
        var first = service.Networks.FirstOrDefault(attachment => macvlans.Contains(attachment.Network));
        if (first is null && service.MacAddress is { } unused)
            problems.WarnOfIgnored(unused.At, $"services.{service.Name}.mac_address", NoMacvlan);
        return service with
        {
            Networks = [.. service.Networks.Select(one => Apply(service, one, one == first ? service.MacAddress : null))],
        };
    }

    private ComposeAttachment Apply(ComposeService service, ComposeAttachment attachment, ComposeNode? ofService)
    {
        if ((attachment.MacAddress ?? ofService) is not { } written)
            return attachment;
        var address = (written as ScalarNode)?.Text ?? "";
        if (FindBlocker(service, attachment, address) is { } reason)
        {
            problems.WarnOfIgnored(written.At, $"services.{service.Name}.networks.{attachment.Network}.mac_address", reason);
            return attachment;
        }

        return attachment with
        {
            DriverOpts = new Dictionary<string, string>(attachment.DriverOpts, StringComparer.Ordinal) { [FixedMac.Option] = address },
        };
    }

    private string? FindBlocker(ComposeService service, ComposeAttachment attachment, string address)
    {
        if (!macvlans.Contains(attachment.Network))
            return NoMacvlan;
        var spec = service.ToPlacementSpec([]) with
        {
            UpdateConfig = service.UpdateConfig,
            RollbackConfig = service.RollbackConfig,
            Orch = new() { Autoscale = service.Autoscale, Canary = service.Canary },
        };
        return service.Dialect.AppliesHostKeys ? FixedMac.FindBlocker(spec, address) : IgnoredKeys.AsInSwarm;
    }
}
