using Orchestrator.Daemon.Settings;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Daemon.Settings;

public sealed class SettingsLimitTests
{
    [Fact]
    public void A_file_without_end_is_refused() => Assert.Contains(
        new DaemonStartup { ConfigFile = "/dev/zero" }.Load(DateTimeOffset.UnixEpoch).Problems,
        problem => problem.Message.EndsWith("/dev/zero is longer than 16 MiB", StringComparison.Ordinal));

    [Fact]
    public void Nesting_has_a_limit() =>
        Assert.Contains("depth of 64", Problem(new string('[', 100_000)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_place_of_a_key_after_many_values_is_found() => Assert.Equal(
        "daemon.json:2:800015: what",
        Problem($"{{\n\"labels\":[{string.Concat(Enumerable.Repeat("\"é\",", 200_000))}\"\"],\"what\":1}}").Where);

    private static Problem Problem(string json)
    {
        var problems = new List<Problem>();
        FileSettings.Read(json, "daemon.json", problems);
        return Assert.Single(problems);
    }
}
