using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Makes a network from the settings of a configuration-only network (<c>--config-from</c>).</summary>
internal static class ConfigFromPlan
{
    /// <summary>This host's part of a network of the cluster.</summary>
    /// <param name="template">Null: this host lacks the configuration-only network.</param>
    /// <exception cref="NetworkException">The settings are missing, or do not fit the network's driver.</exception>
    internal static HostNetwork ForCluster(Shared.Model.Network network, NetworkCreateRequest? template)
    {
        var name = network.ConfigFrom!.Network;
        if (template is null)
            throw new NetworkException($"network {network.Name} needs the configuration network \"{name}\" on this node: create it there with --config-only");
        var problems = new List<Problem>();
        var request = Fill(new() { Name = network.Name, Driver = network.Driver, ConfigFrom = network.ConfigFrom }, template, problems);
        var planned = HostNetworkRequest.Plan(network.Id.Value, request, problems);
        return problems.Count == 0
            ? planned with { ConfigFrom = name }
            : throw new NetworkException($"network {network.Name} cannot use this node's \"{name}\": {string.Join("; ", problems)}");
    }

    /// <param name="template">Null: there is no such network.</param>
    internal static NetworkCreateRequest Fill(NetworkCreateRequest request, NetworkCreateRequest? template, List<Problem> problems)
    {
        var name = request.ConfigFrom?.Network;
        if (request.ConfigOnly)
            problems.Add(new Problem("ConfigFrom", "a configuration-only network cannot depend on another one"));
        if (template is null)
        {
            problems.Add(new Problem("ConfigFrom", $"configuration network \"{name}\" not found"));
            return request;
        }

        foreach (var field in DirectNetworks.OwnSettings(request).Concat(request.Labels.Count > 0 ? ["Labels"] : []))
            problems.Add(new Problem(field, $"this setting comes from the configuration network \"{name}\": leave it out"));
        return request with
        {
            Ipam = template.Ipam,
            Options = template.Options,
            Labels = template.Labels,
            Internal = template.Internal,
            EnableIpv4 = template.EnableIpv4,
            EnableIpv6 = template.EnableIpv6,
        };
    }
}
