namespace Orchestrator.Cli.Commands.Setup.Firewalls;

/// <summary>The rules that one firewall lacks. Setup never removes or changes a rule.</summary>
/// <param name="Denied">The traffic that a rule of the operator refuses.</param>
internal sealed record FirewallPlan(
    string Firewall, IReadOnlyList<FirewallRule> Opened, IReadOnlyList<string> Commands, IReadOnlyList<FirewallRule> Denied)
{
    /// <summary>The commands install the firewall if necessary, and switch it on after its rules are in place.</summary>
    internal bool Enables { get; init; }

    /// <param name="clusterLink">The interface at which the other nodes' traffic arrives.</param>
    /// <param name="uplink">The interface at which clients arrive.</param>
    internal static FirewallPlan Create(IHostFirewall firewall, IReadOnlyList<FirewallRule> wanted, string? clusterLink, string? uplink)
    {
        List<FirewallRule> opened = [];
        List<string> commands = [];
        foreach (var rule in wanted)
        {
            var adding = firewall.Open(rule, rule.Source is null ? uplink : clusterLink);
            commands.AddRange(adding);
            if (adding.Count > 0)
                opened.Add(rule);
        }

        return new(firewall.Name, opened, commands, [.. wanted.Where(firewall.Denies)]);
    }
}
