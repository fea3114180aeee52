using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Orchestrator.Cli.Compose.Values;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>Runs command lines that begin with the same words, such as <c>orch -H SOCKET</c>, and checks what they print.</summary>
/// <remarks>
/// A line has a shell's quotes, but no expansions. A pattern is a regular expression whose dot also matches a line break. It is searched in
/// the output, followed by the errors.
/// </remarks>
internal sealed record CommandRunner(ImmutableArray<string> Prefix)
{
    /// <summary>Runs programs outside of all labs.</summary>
    internal static CommandRunner Machine { get; } = new([]);

    internal TimeSpan Timeout { get; init; } = Wait.Timeout;

    private string? Input { get; init; }

    internal CommandRunner With(string words) => this with { Prefix = [.. Prefix, .. ShellWords.Split(words).Value] };

    internal CommandRunner WithVariable(string name, string value) => this with { Prefix = ["env", $"{name}={value}", .. Prefix] };

    internal CommandRunner WithInput(string input) => this with { Input = input };

    /// <summary>The command may fail.</summary>
    internal Task<ShellResult> TryAsync(string line)
    {
        var words = With(line).Prefix;
        return Shell.RunAsync(words[0], words[1..], Input, limit: Timeout);
    }

    /// <summary>The command must succeed. Returns its trimmed output.</summary>
    internal async Task<string> RunAsync(string line) => (await TryAsync(line)).Succeeded().Output.Trim();

    internal async Task<string[]> LinesAsync(string line) => (await RunAsync(line)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The command must succeed, and print the pattern.</summary>
    internal Task ShowsAsync(string line, string pattern) => ExitsAsync(line, 0, pattern);

    internal async Task ExitsAsync(string line, int code, string pattern = "")
    {
        var result = await TryAsync(line);
        Assert.True(result.ExitCode == code && Matches(result, pattern), $"expected the exit code {code} and /{pattern}/: {result}");
    }

    /// <summary>The command must fail, and print the pattern.</summary>
    internal async Task RefusedAsync(string line, string pattern)
    {
        var result = await TryAsync(line);
        Assert.True(result.ExitCode != 0 && Matches(result, pattern), $"expected a failure with /{pattern}/: {result}");
    }

    /// <summary>Repeats the command until it succeeds and prints the pattern. Returns its trimmed output.</summary>
    internal async Task<string> EventuallyAsync(string line, string pattern = "") => (await Shell.EventuallyAsync(
        $"/{pattern}/", () => TryAsync(line), result => result.ExitCode == 0 && Matches(result, pattern), Timeout)).Output.Trim();

    internal BackgroundCommand Start(string line) => new(With(line).Prefix);

    /// <summary>Starts a server in a lab's host, with which it ends. Returns its process id in that host.</summary>
    internal Task<string> SpawnAsync(string line) =>
        RunAsync($"""sh -c 'setsid "$@" </dev/null >>/run/servers.log 2>&1 & echo $!' - {line}""");

    private static bool Matches(ShellResult result, string pattern) =>
        Regex.IsMatch((result.Output + result.Error).Trim(), pattern, RegexOptions.Singleline);
}
