using System.Diagnostics;
using Orchestrator.Tests.Support;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary><c>scripts/apt-get</c> with the real apt, in a root folder of its own that has no sources.</summary>
public sealed class AptLockTests : IDisposable
{
    private readonly TemporaryDirectory root = new();

    public AptLockTests()
    {
        foreach (var folder in new[] { "bin", "var/lib/apt/lists/partial", "var/cache/apt/archives/partial", "var/lib/dpkg" })
            Directory.CreateDirectory(At(folder));
        File.WriteAllText(At("var/lib/dpkg/status"), "");
        File.WriteAllText(At("apt.conf"), $"Dir \"{root.Path}\"; Dir::State::status \"{At("var/lib/dpkg/status")}\";");
        File.CreateSymbolicLink(At("bin/sleep"), "/bin/true");
    }

    public void Dispose() => root.Dispose();

    [Theory]
    [InlineData("update", "var/lib/apt/lists/lock")]
    [InlineData("install", "var/lib/dpkg/lock-frontend")]
    [InlineData("install", "var/lib/dpkg/lock")]
    [InlineData("clean", "var/cache/apt/archives/lock")]
    public async Task A_command_waits_until_the_lock_is_free(string command, string path)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/apt-get"), "needs apt");
        await using var held = new FileStream(At(path), FileMode.Create);
        held.Lock(0, 1);
        using var apt = Start(command);

        Assert.Matches($"^apt-get: waiting for another program .*{path}", await apt.StandardError.ReadLineAsync());
        held.Unlock(0, 1);

        var (exitCode, error) = await FinishAsync(apt);
        Assert.True(exitCode == 0, error);
    }

    [Theory]
    [InlineData("E: Could not get lock", 1, "still busy after 15 minutes: E: Could not get lock")]
    [InlineData("E: Unable to locate package", 100, "^E: Unable to locate package$")]
    public async Task A_lasting_lock_and_any_other_error_end_the_command(string message, int expected, string pattern)
    {
        await File.WriteAllTextAsync(At("fails"), $"echo '{message}'; exit 100");
        File.CreateSymbolicLink(At("bin/apt-get"), "/bin/sh");
        using var apt = Start(At("fails"));

        var (exitCode, error) = await FinishAsync(apt);

        Assert.Equal(expected, exitCode);
        Assert.Matches(pattern, error);
    }

    private static async Task<(int ExitCode, string Error)> FinishAsync(Process apt)
    {
        var error = await apt.StandardError.ReadToEndAsync();
        await apt.WaitForExitAsync();
        return (apt.ExitCode, error);
    }

    private string At(string path) => Path.Combine(root.Path, path);

    private Process Start(string command) => Process.Start(new ProcessStartInfo(Checkout.At("scripts/apt-get"), [command])
    {
        RedirectStandardError = true,
        UseShellExecute = false,
        Environment = { ["APT_CONFIG"] = At("apt.conf"), ["PATH"] = $"{At("bin")}:/usr/bin:/bin" },
    })!;
}
