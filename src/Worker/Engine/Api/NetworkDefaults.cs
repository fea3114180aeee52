using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>The options that a new bridge network gets unless it sets them itself (<c>default-network-opts</c>).</summary>
public sealed record NetworkDefaults(IReadOnlyDictionary<string, string> Options)
{
    public static NetworkDefaults None { get; } = new(new Dictionary<string, string>(StringComparer.Ordinal));

    /// <summary>Finds the options that no network could have.</summary>
    public IEnumerable<string> Check()
    {
        var problems = new List<Problem>();
        HostNetworkRequest.Plan("", Fill(new() { Name = "any", Internal = true }), problems);
        if (Options.ContainsKey(BridgeOptions.Name))
            problems.Add(new Problem(BridgeOptions.Name, "two networks cannot have one bridge"));
        return problems.Select(problem => problem.ToString());
    }

    /// <summary>A configuration-only network gets none: the networks that are made from it do.</summary>
    internal NetworkCreateRequest Fill(NetworkCreateRequest request) =>
        Options.Count == 0 || request.ConfigOnly || request.Driver is not (null or "" or "bridge")
            ? request
            : request with
            {
                Options = Options
                    .Where(option => !request.Options.ContainsKey(option.Key) && !RequestedFamilies.IsSetByMember(request, option.Key))
                    .Concat(request.Options).ToDictionary(StringComparer.Ordinal),
            };
}
