using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>Decides how the branches of one host match by the client's address.</summary>
internal static class ClientBranches
{
    /// <summary>
    /// The addresses become a condition where another router takes the same requests of other clients. Elsewhere they stay allowed
    /// addresses, so that the other clients get 403, and not the route of a shorter path.
    /// </summary>
    internal static List<RouterBranch> Separate(List<RouterBranch> branches)
    {
        var byKey = branches.ToLookup(branch => (branch.Scheme, branch.Condition.Key));
        return branches.ConvertAll(branch => AreValid(branch.Condition.Clients) && byKey[(branch.Scheme, branch.Condition.Key)].Any(
            other => !other.Condition.Clients.SequenceEqual(branch.Condition.Clients, StringComparer.Ordinal))
            ? branch with { Condition = AsFilter(branch.Condition) }
            : branch);
    }

    private static bool AreValid(IReadOnlyList<string> clients) =>
        clients.Count > 0 && RouteValidation.Check(new() { Host = "localhost", Allow = clients }).Count == 0;

    private static RuleCondition AsFilter(RuleCondition condition) => condition with
    {
        Clients = [], Filters = [.. condition.Filters, new() { Subject = ConditionSubject.Client, Values = condition.Clients }],
    };
}
