using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>A running container of a lab.</summary>
/// <param name="Address">Its IPv4 address in its first network.</param>
/// <param name="Exec">Runs the container's programs.</param>
/// <param name="Beside">Runs this machine's programs in the container's network namespace.</param>
internal sealed record LabContainer(string Id, string Address, CommandRunner Exec, CommandRunner Beside, LabNetwork Network)
{
    /// <summary>The addresses in the name's records of the type A or AAAA, as a URL has them.</summary>
    internal async Task<string[]> ResolveAsync(string name, string type) =>
    [
        .. Regex.Matches((await Exec.TryAsync($"nslookup -type={type} {name}.")).Output, @"(?<=Name:.*\nAddress: )\S+")
            .Select(address => type == "AAAA" ? $"[{address.Value}]" : address.Value),
    ];
}
