using System.Globalization;

namespace Orchestrator.Tests.Acceptance.Leaks;

/// <summary>
/// Finds the hosts on which the anonymous memory of all of orch's processes grows by more than a tenth from each measurement to the next.
/// A leak adds to every one of them. A single such step also happens without a leak, on a busy machine.
/// </summary>
internal sealed class MemoryTrend(LabCluster lab, ITestOutputHelper output)
{
    private const string Sum =
        "cat /proc/[0-9]*/status | awk '/^Name:/ {own = $2 ~ /^orch/} own && /^RssAnon:/ {sum += $2} END {print sum}'";

    /// <summary>The last measurement in KiB, for each host that has grown every time.</summary>
    private Dictionary<string, int> growing = lab.Hosts.ToDictionary(host => host, _ => 0);

    internal IEnumerable<string> GrowingHosts => growing.Keys;

    internal async Task MeasureAsync()
    {
        var measured = await Task.WhenAll(growing.Keys.Select(async host => (Host: host, Kibibytes: await ReadLowestAsync(host))));
        output.WriteLine($"KiB of orch on the hosts that may leak: {string.Join(", ", measured)}");
        growing = measured.Where(now => HasGrown(now.Host, now.Kibibytes)).ToDictionary(now => now.Host, now => now.Kibibytes);
    }

    private bool HasGrown(string host, int kibibytes) => kibibytes > growing[host] * 11 / 10;

    /// <summary>
    /// An idle daemon gathers 4 MiB of garbage in about a minute and then returns it, which is more than the margin. A sample within the
    /// margin ends the wait, because the lowest one cannot be higher.
    /// </summary>
    private async Task<int> ReadLowestAsync(string host)
    {
        var lowest = int.MaxValue;
        for (var sample = 0; sample < 25 && HasGrown(host, lowest); sample++)
        {
            await Wait.SecondsAsync(3);
            var text = await lab.Inside(host).WithInput(Sum).RunAsync("sh");
            lowest = Math.Min(lowest, int.Parse(text, CultureInfo.InvariantCulture));
        }

        Assert.NotEqual(0, lowest);
        return lowest;
    }
}
