using System.Text;
using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>
/// Turns a page into a bash script. A block whose first line is <c># NAME</c> is saved, one with <c># add to NAME</c> is merged into that
/// YAML file, and other <c>sh</c> blocks are run. A comment <c>&lt;!-- test: COMMAND --&gt;</c> does what the page's prose asks of the
/// reader, such as waiting. After <c>&lt;!-- test: fails --&gt;</c>, the next block's last command has to fail.
/// </summary>
internal static partial class PageScript
{
    /// <summary>Runs a page's commands, and fails unless they succeed and print what the page shows.</summary>
    /// <param name="translate">Replaces what a lab cannot reach.</param>
    internal static async Task<string> FollowAsync(
        CommandRunner shell, string name, ScratchFolder work, Func<string, string>? translate = null) =>
        await FollowTextAsync(shell, name, await File.ReadAllTextAsync(Checkout.At(name)), work, translate);

    /// <summary>The same for a part of a page.</summary>
    internal static async Task<string> FollowTextAsync(
        CommandRunner shell, string name, string page, ScratchFolder work, Func<string, string>? translate = null)
    {
        var ran = await TryAsync(shell, page, work, translate);
        TestContext.Current.TestOutputHelper?.WriteLine($"{name}:\n{ran.Output}");
        Assert.True(ran.ExitCode == 0, $"{name} ended with {ran.ExitCode}:\n{string.Join('\n', ran.Output.Split('\n').TakeLast(30))}");
        var unprinted = string.Join('\n', FindUnprinted(page, ran.Output));
        Assert.True(unprinted.Length == 0, $"{name} shows lines that its commands have not printed:\n{unprinted}");
        return ran.Output;
    }

    /// <summary>Runs the commands of a page's text, up to the first that fails.</summary>
    internal static async Task<ShellResult> TryAsync(CommandRunner shell, string page, ScratchFolder work, Func<string, string>? translate)
    {
        var script = From(page);
        await File.WriteAllTextAsync(work.At("page.sh"), translate?.Invoke(script) ?? script);
        string[] command = [.. shell.Prefix, "sh", "-c", $"bash {work.At("page.sh")} 2>&1"];
        return await Shell.RunAsync(command[0], command[1..], limit: Wait.Timeout);
    }

    private static string From(string page)
    {
        var script = new StringBuilder("set -euvo pipefail\n");
        var fails = false;
        foreach (var part in Part().Matches(page).Select(match => match.Groups))
        {
            var text = part["text"].Value;
            if (part["step"].Value == "fails")
                fails = true;
            else if (part["step"].Success)
                script.Append(part["step"].Value).Append('\n');
            else if (part["file"].Success)
            {
                script.Append(part["add"].Success ? $"python3 {ReaderLab.Scripts}/merge.py " : "cat >").Append(part["file"].Value)
                    .Append(" <<'END_OF_BLOCK'\n").Append(text).Append("END_OF_BLOCK\n");
            }
            else if (part["language"].Value == "sh")
            {
                script.Append(fails ? $"if\n{text}then echo 'the page says that this command fails'; exit 1; fi\n" : text);
                fails = false;
            }
        }
        return script.ToString();
    }

    /// <summary>The lines of the page's <c>text</c> blocks that a run has not printed, apart from what differs between runs.</summary>
    private static IEnumerable<string> FindUnprinted(string page, string printed)
    {
        var lines = printed.Split('\n').Select(Normalize).ToHashSet(StringComparer.Ordinal);
        return Part().Matches(page).Where(part => part.Groups["language"].Value == "text")
            .SelectMany(part => part.Groups["text"].Value.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            .Where(line => line != "…" && !lines.Contains(Normalize(line)));
    }

    private static string Normalize(string line) =>
        string.Join(' ', Varying().Replace(line, "").Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));

    [GeneratedRegex(@"^<!-- test: (?<step>[^\n]*) -->$|^```(?<language>\w*)\n(?<text>(# (?<add>add to )?(?<file>[A-Za-z.]+)\n)?.*?)^```$",
        RegexOptions.Multiline | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex Part();

    /// <summary>Words with a digit, ids, durations, parentheses, and the marks of the leader and of the client's node.</summary>
    [GeneratedRegex(
        @"\S*\d\S*|\b([a-f]{8}|[a-z]{12}|[a-z]{25}|[Ll]ess than|[Aa]bout|an?|(second|minute)s?|Leader|Reachable)\b|[*()]",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Varying();
}
