using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Compose.Questions;

/// <summary>
/// Sentinel takes a server's virtual address and its task's address for two servers, and then makes the master a replica of itself.
/// </summary>
internal static partial class SentinelQuestionPlan
{
    internal static IEnumerable<Question> List(IReadOnlyList<ServiceSpec> services)
    {
        var sentinels = services.Where(service => Sentinel().IsMatch(ProgramOf(service))).ToList();
        var hidden = services.Except(sentinels).Where(service => Server().IsMatch(ProgramOf(service)) && !HasOneAddress(service))
            .Where(service => sentinels.Exists(sentinel => ListNetworks(sentinel).Intersect(ListNetworks(service)).Any())).ToList();
        if (hidden.Count == 0)
            return [];
        var text = $"the Sentinel {sentinels[0].Name} would see two addresses of {string.Join(" and ", hidden.Select(one => one.Name))}, "
            + "and after a failover make a master its own replica. Give each of them \"deploy: {endpoint_mode: dnsrr}\" and "
            + "\"x-orch: {addresses: stable}\"";
        return [Question.About(QuestionCodes.SentinelMisled, sentinels[0].Name, text) with { IsRecorded = true }];
    }

    private static IEnumerable<string> ListNetworks(ServiceSpec service) =>
        service.TaskTemplate.Networks.Select(network => network.Target).Where(name => PredefinedNetworks.Find(name) is null);

    private static bool HasOneAddress(ServiceSpec service) => service.EndpointSpec?.Mode == "dnsrr" && KeptAddresses.AreUsedBy(service);

    private static string ProgramOf(ServiceSpec service) => service.TaskTemplate.ContainerSpec is { } container
        ? string.Join(' ', [$"image={container.Image.Split('/')[^1].Split(':', '@')[0]}", .. container.Command, .. container.Args])
        : "";

    [GeneratedRegex(@"(?:redis|valkey|keydb)(?:-sentinel(?![\w.-])|.*\s--sentinel(?![\w-]))", RegexOptions.Singleline, 1000)]
    private static partial Regex Sentinel();

    /// <summary>The image with its own command, with options or with a configuration file; or any image that runs the server.</summary>
    [GeneratedRegex(@"^image=(?:redis|valkey|keydb)(?:$| -| \S+\.conf)|(?:redis|valkey|keydb)-server\b", RegexOptions.None, 1000)]
    private static partial Regex Server();
}
