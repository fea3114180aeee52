using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>Assertions about commands. A pattern is a regular expression over stdout and stderr; ^ and $ match at each line.</summary>
internal static class Claim
{
    /// <summary>Repeats the command until its output matches, whatever its exit code.</summary>
    internal static Task<ShellResult> ShowsAsync(string claim, string pattern, Func<Task<ShellResult>> command, TimeSpan? limit = null) =>
        Shell.EventuallyAsync($"{claim} (/{pattern}/)", command, result => Matches(result, pattern), limit);

    /// <summary>Repeats the command until it succeeds.</summary>
    internal static Task<ShellResult> SucceedsAsync(string claim, Func<Task<ShellResult>> command, TimeSpan? limit = null) =>
        Shell.EventuallyAsync(claim, command, result => result.ExitCode == 0, limit);

    /// <summary>The command failed, and its output matches.</summary>
    internal static void Refused(this ShellResult result, string pattern) =>
        Assert.True(result.ExitCode != 0 && Matches(result, pattern), $"expected a refusal with /{pattern}/, but got {result}");

    private static bool Matches(ShellResult result, string pattern) =>
        Regex.IsMatch(result.Output + result.Error, pattern, RegexOptions.Multiline, TestTimeout.Default);
}
