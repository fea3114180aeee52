using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Api;

/// <summary>Makes a network from the settings of a configuration-only network (<c>--config-from</c>).</summary>
internal static class ConfigFromPlan
{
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

        (string Field, bool Given)[] own =
        [
            ("IPAM", request.Ipam is { } ipam && (ipam.Config.Count > 0 || ipam.Options is { Count: > 0 })),
            ("Options", request.Options.Count > 0),
            ("Labels", request.Labels.Count > 0), ("Internal", request.Internal), ("EnableIPv6", request.EnableIpv6 == true),
        ];
        foreach (var (field, _) in own.Where(o => o.Given))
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
