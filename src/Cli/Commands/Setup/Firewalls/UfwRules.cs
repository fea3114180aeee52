namespace Orchestrator.Cli.Commands.Setup.Firewalls;

/// <summary>The rules of ufw.</summary>
/// <param name="tuples">
/// The lines of <c>user.rules</c> and <c>user6.rules</c>: action, protocol, ports, destination, source ports, source, for the rule of a
/// profile two names, and the direction.
/// </param>
internal sealed class UfwRules(IReadOnlyList<string> tuples) : IHostFirewall
{
    public string Name => "ufw";

    public bool Denies(FirewallRule rule) => ActionFor(rule) is "deny" or "reject";

    /// <summary>Any matching rule counts, because ufw would replace a rule that differs only in its action or comment.</summary>
    public IReadOnlyList<string> Open(FirewallRule rule, string? link) => ActionFor(rule) is not null
        ? []
        : [$"ufw allow proto {rule.Protocol} from {rule.Source?.ToString() ?? "any"} to any{Port(rule)} comment orch"];

    private static string Port(FirewallRule rule) => rule.Port == 0 ? "" : $" port {rule.Ports(':')}";

    private string? ActionFor(FirewallRule rule) => tuples.Select(tuple => tuple.Split(" comment=")[0].Split(' ')).FirstOrDefault(fields =>
        fields is [var action, var protocol, var ports, "0.0.0.0/0" or "::/0", "any", var source, .., "in"]
        && !action.StartsWith("route:", StringComparison.Ordinal)
        && (protocol == rule.Protocol || protocol == "any")
        && (ports == "any" || ports.Split(',').Any(range => rule.IsInPorts(range, ':')))
        && rule.IsFrom(source))?[0].Split('_')[0]; // as in allow_log
}
