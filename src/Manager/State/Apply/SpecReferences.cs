using Orchestrator.Manager.Access.State;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// Brings a service's spec into the form that is stored: networks by id, and defaults filled in, so that specs that mean the same are
/// equal.
/// </summary>
internal static class SpecReferences
{
    private const string Networks = "TaskTemplate.Networks";

    internal static ServiceSpec Resolve(Draft draft, ServiceSpec spec, string where)
    {
        spec = draft.Has(ClusterCapabilities.StoredAccess) ? spec : AccessAdmission.WithoutRules(spec);
        var wanted = spec.TaskTemplate.Networks.Count > 0 ? spec.TaskTemplate.Networks : spec.Networks;
        var networks = new List<NetworkAttachmentConfig>();
        foreach (var attachment in wanted)
        {
            if (Find(draft, attachment.Target) is not { } network)
                draft.Refuse(RefusalKind.NotFound, $"network {attachment.Target} not found", where, Networks, attachment.Target);
            else if (network.Ingress)
                draft.Refuse(
                    RefusalKind.Invalid, "service cannot be explicitly attached to the ingress network \"ingress\"", where, Networks);
            else if (networks.Any(n => n.Target == network.Id.Value))
                draft.Refuse(RefusalKind.Invalid, $"network {network.Name} is named twice", where, Networks, network.Name);
            else
                networks.Add(attachment with { Target = network.Id.Value });
        }

        RefusePredefined(draft, spec, networks, where);
        RefuseUnreached(draft, spec, networks, where);
        if (networks is [{ Target: PredefinedNetworks.Bridge }])
            networks.Clear(); // a task without a network is on its host's bridge, and can publish ports
        var mode = spec.Mode is { Global: null, ReplicatedJob: null, GlobalJob: null }
            ? new ServiceMode { Replicated = new() { Replicas = spec.Mode.Replicated?.Replicas ?? 1 } }
            : spec.Mode.ReplicatedJob is { } job
                ? new ServiceMode
                {
                    ReplicatedJob = new()
                    {
                        MaxConcurrent = job.MaxConcurrent ?? 1, TotalCompletions = job.TotalCompletions ?? job.MaxConcurrent ?? 1,
                    },
                }
                : spec.Mode;
        var endpoint = spec.EndpointSpec ?? new();
        return spec with
        {
            Mode = mode,
            Networks = [],
            TaskTemplate = spec.TaskTemplate with
            {
                Networks = networks,
                ImageDigest = draft.Has(ApplyChanges.ImageDigests) ? spec.TaskTemplate.ImageDigest : null,
                ContainerSpec = spec.TaskTemplate.ContainerSpec is { } container
                    ? PayloadSteps.Resolve(draft, WithoutEmpty(container), where)
                    : null,
            },
            Orch = spec.Orch is { IsEmpty: false } ? spec.Orch : null,
            EndpointSpec = endpoint with
            {
                Mode = string.IsNullOrEmpty(endpoint.Mode) ? "vip" : endpoint.Mode,
                Ports = endpoint.Ports.Any(IsOnAll)
                    ? [.. endpoint.Ports.Select(p => IsOnAll(p) ? p with { HostIp = null } : p)]
                    : endpoint.Ports,
            },
        };
    }

    /// <summary>The port names all addresses, which means the same as naming none.</summary>
    private static bool IsOnAll(PortConfig port) => port.HostIp is "" or "0.0.0.0";

    private static ContainerSpec WithoutEmpty(ContainerSpec container) => container with
    {
        Hooks = container.Hooks is { PostStart.Count: 0, PreStop.Count: 0 } ? null : container.Hooks,
        Orch = container.Orch is { IsEmpty: true } ? null : container.Orch,
    };

    internal static Network? Find(Draft draft, string nameOrId) =>
        draft.Networks.GetValueOrDefault(new(nameOrId)) ?? draft.NetworkNamed(nameOrId) ?? Predefined(draft, nameOrId);

    /// <summary>Managers of release 0.1.0 do not accept the network <c>bridge</c> for a service.</summary>
    private static Network? Predefined(Draft draft, string name) =>
        name == PredefinedNetworks.Bridge && !draft.Has(ApplyChanges.BridgeServices) ? null : PredefinedNetworks.Find(name);

    /// <summary>The routing mesh needs a network with a tunnel, and a port in host mode one that its host reaches.</summary>
    private static void RefuseUnreached(Draft draft, ServiceSpec spec, List<NetworkAttachmentConfig> networks, string where)
    {
        if (spec.EndpointSpec is not { Ports: [_, ..] ports })
            return;
        var all = networks.ConvertAll(n => draft.Networks.GetValueOrDefault(new(n.Target)));
        if (all is [{ } first, ..] && all.TrueForAll(DirectNetworks.Contains)
            && (ports.Any(port => port.PublishMode != "host") || all.TrueForAll(network => network!.Driver == MacvlanOptions.Driver)))
        {
            draft.Refuse(
                RefusalKind.Invalid,
                $"published ports cannot reach the network {first.Name}: connect to the tasks' own addresses, or add an overlay network",
                where,
                Networks);
        }
    }

    /// <summary>
    /// A container on the network <c>host</c> or <c>none</c> cannot be on other networks, and no published port can lead to it.
    /// </summary>
    private static void RefusePredefined(Draft draft, ServiceSpec spec, List<NetworkAttachmentConfig> networks, string where)
    {
        if (networks.Select(n => PredefinedNetworks.Find(n.Target))
            .FirstOrDefault(n => n is not (null or { Name: PredefinedNetworks.Bridge })) is not { } network)
            return;
        if (networks.Count > 1)
            draft.Refuse(RefusalKind.Invalid, $"a service on the network {network.Name} cannot be on others, too", where, Networks);
        if (spec.EndpointSpec is { Ports.Count: > 0 })
        {
            draft.Refuse(
                RefusalKind.Invalid,
                network.Name == "host"
                    ? "a service on the network host publishes no ports: its program listens on each host itself"
                    : $"a service on the network {network.Name} cannot publish ports: nothing reaches it",
                where,
                Networks);
        }
    }
}
