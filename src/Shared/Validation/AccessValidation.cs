using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks <c>allow</c> on a service and on its published ports.</summary>
public static class AccessValidation
{
    public const string ServiceMember = "Orch.Allow";
    public const string PortMember = "EndpointSpec.Ports";

    /// <summary>A port's implied rule does not count: a file that needs no setting must deploy during an upgrade too.</summary>
    public static bool StatesRules(ServiceSpec spec) =>
        spec.Orch?.Allow.Count > 0 || (spec.EndpointSpec?.Ports ?? []).Any(AllowedClients.IsStated);

    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        var ports = (spec.EndpointSpec?.Ports ?? []).Where(port => port.Allow.Count > 0).ToList();
        foreach (var problem in ports.SelectMany(port => port.Allow).Distinct().Select(AllowedClients.Check).OfType<string>())
            found.Add(PortMember, problem);
        found.When(ports.Exists(port => port.IsChosenByNode), PortMember, "a port in host mode needs a published number for \"allow\"");
        if (spec.Orch is not { Allow: [_, ..] entries })
            return;
        foreach (var problem in entries.Select(AllowedServices.Check).OfType<string>())
            found.Add(ServiceMember, problem);
        var networks = spec.TaskTemplate.Networks.Concat(spec.Networks).ToList();
        if (spec.TaskTemplate.ContainerSpec?.Orch?.NetworkOf is not null)
            found.Add(ServiceMember, "the service uses another service's network: set \"allow\" on that one");
        else if (networks.Count == 0 || networks.Exists(network => PredefinedNetworks.Find(network.Target) is not null))
            found.Add(ServiceMember, "\"allow\" needs a network of the cluster, and the service is on none");
    }
}
