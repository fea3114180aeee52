using System.Net;
using Orchestrator.Lab;
using Orchestrator.Linux;

namespace Orchestrator.Tests.Support;

/// <summary>Gives the hosts of tests the settings that the hosts of labs have (<see cref="StockHost"/>).</summary>
internal static class StockNetwork
{
    /// <summary>The command that removes the firewall, for a test of what orch's own rules drop.</summary>
    internal static string[] RemoveFirewall => ["nft", "delete", "table", "ip", StockHost.FirewallTable];

    /// <summary>The test's name chooses the distribution, so that tests differ and each has the same one in every run.</summary>
    /// <param name="index">Distinguishes the hosts of one test.</param>
    /// <param name="trusted">The address from which the test connects to the host's own programs.</param>
    internal static async Task ApplyAsync(string netnsPath, int index = 0, IPAddress? trusted = null)
    {
        var name = TestContext.Current.Test?.TestDisplayName ?? TestContext.Current.TestClass?.TestClassName ?? "";
        using var ns = Namespaces.Open(netnsPath);
        var host = StockHost.At(name.Sum(letter => letter) + index);
        await (trusted is null ? host : host with { Trusted = new IPNetwork(trusted, 32) }).ApplyAsync(ns);
    }

    /// <summary>The command that opens a port in the firewall.</summary>
    internal static string[] Allow(string protocol, int port) =>
        ["nft", "add", "rule", "ip", StockHost.FirewallTable, "input", protocol, "dport", $"{port}", "accept"];

    /// <summary>The lines of <c>nft list ruleset</c> that show a table of orch, or a rule of orch in the firewall.</summary>
    internal static IEnumerable<string> OrchRules(string ruleset) =>
        ruleset.Split('\n').Where(line => line.Contains("orch", StringComparison.Ordinal));
}
