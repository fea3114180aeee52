using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>Turns a page into a bash script. A block whose first line is <c># NAME</c> is saved; other <c>sh</c> blocks are run.</summary>
internal static partial class PageScript
{
    internal static string From(string page) => string.Concat(Block().Matches(page).Select(Commands).Prepend("set -euvo pipefail\n"));

    private static string Commands(Match block) =>
        block.Groups["file"].Success ? $"cat >{block.Groups["file"].Value} <<'END_OF_BLOCK'\n{block.Groups["text"].Value}END_OF_BLOCK\n"
        : block.Groups["language"].Value == "sh" ? block.Groups["text"].Value
        : "";

    [GeneratedRegex(@"^```(?<language>\w*)\n(?<text>(# (?<file>[A-Za-z.]+)\n)?.*?)^```$",
        RegexOptions.Multiline | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex Block();
}
