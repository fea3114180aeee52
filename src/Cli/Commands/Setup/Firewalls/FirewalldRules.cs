using System.Net.Sockets;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup.Firewalls;

/// <summary>
/// The zones of firewalld. A rule is added to the zone that its traffic enters anyway, because binding a source to another zone would take
/// ssh away from that source. The rule is added to both configurations, because a reload would drop the operator's runtime rules.
/// </summary>
internal sealed class FirewalldRules : IHostFirewall
{
    private readonly string defaultZone;
    private readonly List<Zone> runtime;
    private readonly List<Zone> permanent;

    /// <param name="runtime">The lines of <c>firewall-cmd --list-all-zones</c>.</param>
    /// <param name="permanent">The same with <c>--permanent</c>.</param>
    internal FirewalldRules(string defaultZone, IEnumerable<string> runtime, IEnumerable<string> permanent) =>
        (this.defaultZone, this.runtime, this.permanent) = (defaultZone, Parse(runtime), Parse(permanent));

    public string Name => "firewalld";

    /// <summary>firewalld evaluates rich rules that refuse before those that accept, so adding a rule overrides none of them.</summary>
    public bool Denies(FirewallRule rule) => false;

    public IReadOnlyList<string> Open(FirewallRule rule, string? link)
    {
        var zone = (runtime.Find(z => rule.Source is not null && z.Values("sources").Any(rule.IsFrom))
            ?? runtime.Find(z => z.Values("interfaces").Contains(link)))?.Name ?? defaultZone;
        var arguments = $"--zone={ShellQuoting.Quote(zone)} "
            + (rule.Source is null ? $"--add-port={rule.Traffic}" : $"--add-rich-rule={ShellQuoting.Quote(RichRule(rule))}");
        List<string> commands = [];
        if (!permanent.Exists(z => z.Name == zone && z.Accepts(rule)))
            commands.Add($"firewall-cmd --permanent {arguments}");
        if (!runtime.Exists(z => z.Name == zone && z.Accepts(rule)))
            commands.Add($"firewall-cmd {arguments}");
        return commands;
    }

    /// <summary>In the form in which firewalld prints the rule.</summary>
    private static string RichRule(FirewallRule rule) =>
        $"rule family=\"{(rule.Source!.AddressFamily == AddressFamily.InterNetwork ? "ipv4" : "ipv6")}\" source address=\"{rule.Source}\" "
        + (rule.Port == 0 ? $"protocol value=\"{rule.Protocol}\"" : $"port port=\"{rule.Ports('-')}\" protocol=\"{rule.Protocol}\"")
        + " accept";

    private static List<Zone> Parse(IEnumerable<string> lines)
    {
        List<Zone> zones = [];
        foreach (var line in lines.Where(line => line.Length > 0))
        {
            if (!char.IsWhiteSpace(line[0]))
                zones.Add(new(line.Split(' ')[0], []));
            else if (zones.Count > 0)
                zones[^1].Lines.Add(line.Trim());
        }

        return zones;
    }

    private sealed record Zone(string Name, List<string> Lines)
    {
        internal IEnumerable<string> Values(string key) =>
            Lines.Select(line => line.Split(' ')).Where(words => words[0] == key + ":").SelectMany(words => words.Skip(1));

        internal bool Accepts(FirewallRule rule) => Values("target").Contains("ACCEPT") || Values("protocols").Contains(rule.Protocol)
            || Values("ports").Any(port => port.Split('/') is [var range, var name] && name == rule.Protocol && rule.IsInPorts(range, '-'))
            || Values("services").Contains(rule.Traffic switch { "80/tcp" => "http", "443/tcp" => "https", _ => null })
            || (rule.Source is not null && Lines.Contains(RichRule(rule)));
    }
}
