using System.CommandLine;
using System.Text;
using Orchestrator.Cli.Commands.Help;

namespace Orchestrator.Cli.Commands.Systems;

/// <summary>A manual page in the format of man(7), made from what <c>--help</c> shows.</summary>
internal sealed record ManualPage(string FileName, string Text)
{
    /// <summary>The pages of a command and of all commands below it, such as <c>orch-service-create.1</c>.</summary>
    internal static IEnumerable<ManualPage> Build(Command root, string version) => Below(root, "orch", above: null, version);

    private static IEnumerable<ManualPage> Below(Command command, string path, string? above, string version)
    {
        yield return new ManualPage($"{PageName(path)}.1", Write(command, path, above, version));
        foreach (var child in command.Subcommands.Where(c => !c.Hidden))
        {
            foreach (var page in Below(child, $"{path} {child.Name}", path, version))
                yield return page;
        }
    }

    private static string PageName(string path) => path.Replace(' ', '-');

    private static string Write(Command command, string path, string? above, string version)
    {
        var text = new StringBuilder();
        text.Append($".TH \"{PageName(path).ToUpperInvariant()}\" 1 \"\" \"orch {version}\"\n.SH NAME\n{Plain(PageName(path))} \\- {Plain(command.Description)}\n");
        text.Append($".SH SYNOPSIS\n.B {Plain(CommandLine.Usage(path, command))}\n");
        List(text, "EXAMPLES", HelpExamples.For(path).Select(e => ($"\\fB{Plain(e.Line)}\\fR", (string?)e.Effect)));
        if (command.Aliases.Count > 0)
            text.Append($".SH ALIASES\n{Plain(string.Join(", ", command.Aliases.Order(StringComparer.Ordinal)))}\n");
        List(text, "COMMANDS", command.Subcommands.Where(c => !c.Hidden).OrderBy(c => c.Name, StringComparer.Ordinal)
            .Select(c => ($"\\fB{Plain(c.Name)}\\fR", c.Description)));
        List(text, "ARGUMENTS",
            command.Arguments.Where(a => !string.IsNullOrEmpty(a.Description)).Select(a => ($"\\fI{Plain(a.Name)}\\fR", a.Description)));
        List(text, "OPTIONS",
            command.Options.Where(o => !o.Hidden).OrderBy(o => o.Name, StringComparer.Ordinal).Select(o => (Flag(o), o.Description)));
        string[] related = [.. above is null ? [] : (string[])["orch", above],
            .. command.Subcommands.Where(c => !c.Hidden).Select(c => $"{path} {c.Name}")];
        text.Append(
            $".SH SEE ALSO\n{string.Join(",\n", related.Distinct(StringComparer.Ordinal).Select(r => $".BR {Plain(PageName(r))} (1)"))}\n");
        return text.ToString();
    }

    private static void List(StringBuilder text, string heading, IEnumerable<(string Term, string? What)> entries)
    {
        var first = true;
        foreach (var (term, what) in entries)
        {
            text.Append(first ? $".SH {heading}\n" : "").Append($".TP\n{term}\n{Plain(what)}\n");
            first = false;
        }
    }

    private static string Flag(Option option)
    {
        var names = string.Join(", ",
            option.Aliases.Append(option.Name).Distinct(StringComparer.Ordinal).OrderBy(n => n.Length).Select(n => $"\\fB{Plain(n)}\\fR"));
        return option.ValueType == typeof(bool) ? names : $"{names} \\fI{Plain(option.HelpName ?? "value")}\\fR";
    }

    /// <summary>
    /// Escapes text for one line: backslashes, hyphens that must stay hyphens, and a first character that would start a request.
    /// </summary>
    private static string Plain(string? text)
    {
        var line = (text ?? "").ReplaceLineEndings(" ").Replace("\\", "\\e", StringComparison.Ordinal)
            .Replace("-", "\\-", StringComparison.Ordinal);
        return line is ['.' or '\'', ..] ? $"\\&{line}" : line;
    }
}
