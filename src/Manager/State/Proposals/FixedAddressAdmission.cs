using System.Net.Sockets;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>
/// Decides whether a service can have the fixed addresses that it names. It reads the state after the command, which has the networks of
/// a new stack. If Apply refuses the command, that refusal comes first.
/// </summary>
internal static class FixedAddressAdmission
{
    /// <summary>For a command that creates or updates this service.</summary>
    internal static IReadOnlyList<Problem> Check(ClusterState state, Command command, ServiceId id, ServiceSpec spec)
    {
        if (!(KeptAddresses.HasFixed(spec.TaskTemplate) || spec.Networks.Any(KeptAddresses.HasFixed))
            || CommandApplier.DryRun(state, command) is not { Outcome.Refusal: null, State: var after })
            return [];
        return [.. FindProblems(state, after, after.Services[id], []).Select(
            found => new Problem("TaskTemplate.Networks", $"{found.Subject} cannot be used: {found.Reason}"))];
    }

    /// <summary>
    /// Removes the addresses that the stack's services cannot have, with a warning for each. Older releases deployed such files.
    /// </summary>
    internal static Warned<DeployStack> RemoveUnusable(ClusterState state, DeployStack deploy)
    {
        if (!deploy.Spec.Services.Any(s => KeptAddresses.HasFixed(s.TaskTemplate))
            || CommandApplier.DryRun(state, deploy) is not { Outcome.Refusal: null, State: var after })
            return new(deploy, []);
        var warnings = new List<string>();
        var (services, removed) = (deploy.Spec.Services.ToArray(), new HashSet<(ServiceId, NetworkId, AddressFamily)>());

        // Of two services that ask for one address, the first one gets it.
        for (var i = services.Length - 1; i >= 0; i--)
        {
            var service = after.ServiceIndex.Named(services[i].Name)!;
            foreach (var (network, family, subject, reason) in FindProblems(state, after, service, removed))
            {
                warnings.Add($"{service.Spec.Name}: {subject} is ignored: {reason}");
                removed.Add((service.Id, network.Id, family));
                services[i] = Without(services[i], network, KeptAddresses.OptionOf(family));
            }
        }

        return new(deploy with { Spec = deploy.Spec with { Services = services } }, warnings);
    }

    /// <param name="removed">The requests that were given up, which hold no address.</param>
    private static IEnumerable<(Network Network, AddressFamily Family, string Subject, string Reason)> FindProblems(
        ClusterState before, ClusterState after, Service service, HashSet<(ServiceId, NetworkId, AddressFamily)> removed)
    {
        var stored = before.Services.GetValueOrDefault(service.Id)?.Spec.TaskTemplate.Networks ?? [];
        foreach (var (attachment, family) in service.Spec.TaskTemplate.Networks.SelectMany(_ => NetworkFamilies.Both, (n, f) => (n, f)))
        {
            if (KeptAddresses.Fixed(attachment, family) is not { } text)
                continue;
            var network = after.Networks.GetValueOrDefault(new(attachment.Target)) ?? PredefinedNetworks.Find(attachment.Target)!;
            var isNew = !stored.Any(n => n.Target == attachment.Target && KeptAddresses.Fixed(n, family) == text);
            var reason = OfService(service.Spec) ?? (!isNew ? null
                : InetAddress.Parse(text) is { } address && address.Family == family
                    ? OfAddress(after, service.Id, network, address, removed)
                    : $"it is not an {NetworkFamilies.Name(family)} address");
            var key = family == AddressFamily.InterNetworkV6 ? "ipv6_address" : "ipv4_address";
            if (reason is not null)
                yield return (network, family, $"{key} {text} on network {network.Name}", reason);
        }
    }

    private static string? OfService(ServiceSpec spec) => spec switch
    {
        { Mode.Replicated: null } => "it needs a replicated service with one replica",
        { Mode.Replicated.Replicas: > 1 and var replicas } =>
            $"{replicas} replicas cannot share one address. With \"x-orch: {{addresses: stable}}\" each keeps one of its own",
        _ when KeptAddresses.FindStartFirst(spec) is not null => "the order start-first would run two tasks with one address",
        _ => null,
    };

    private static string? OfAddress(
        ClusterState state, ServiceId service, Network network, InetAddress address, HashSet<(ServiceId, NetworkId, AddressFamily)> removed)
    {
        if (!state.Networks.ContainsKey(network.Id) || network.ConfigFrom is not null)
            return "each host gives out the addresses of that network itself";
        if (!NetworkFamilies.From(network).Contains(address.Family))
            return $"the network has no {NetworkFamilies.Name(address.Family)}";
        var subnets = network.Ipam.Config.Select(c => IpSubnet.Parse(c.Subnet)).OfType<IpSubnet>().Where(s => s.IsV6 == address.IsV6)
            .ToList();
        if (!subnets.Exists(subnet => subnet.Contains(address)))
        {
            return subnets.Count == 0
                ? "the network states no subnet"
                : $"it is outside the network's subnet {string.Join(" and ", subnets)}";
        }

        return AddressHolders.Find(state, network, address).FirstOrDefault(h => !h.IsLeaving && h.Service != service
            && !(h is { Task: null, Service: { } other } && removed.Contains((other, network.Id, address.Family)))) is { } holder
            ? $"it is in use by {holder.Name}"
            : null;
    }

    private static ServiceSpec Without(ServiceSpec spec, Network network, string option) => spec with
    {
        TaskTemplate = spec.TaskTemplate with
        {
            Networks = [.. spec.TaskTemplate.Networks.Select(n => n.Target != network.Name && n.Target != network.Id.Value ? n : n with
            {
                DriverOpts = n.DriverOpts.Where(o => o.Key != option).ToDictionary(StringComparer.Ordinal),
            })],
        },
    };
}
