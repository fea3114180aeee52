using System.Collections.Immutable;
using System.Text;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>Reads the flags between an instruction and its arguments, and checks them.</summary>
internal static class InstructionFlags
{
    private static readonly Dictionary<string, string[]> known = new(StringComparer.Ordinal)
    {
        ["RUN"] = ["mount", "network", "security", "device"],
        ["COPY"] = ["from", "chown", "chmod", "link", "parents", "exclude"],
        ["ADD"] = ["chown", "chmod", "link", "exclude", "checksum", "keep-git-dir", "unpack"],
        ["FROM"] = ["platform"],
        ["HEALTHCHECK"] = ["interval", "timeout", "start-period", "start-interval", "retries"],
    };

    private static readonly HashSet<string> repeated = ["mount", "exclude", "device"];
    private static readonly HashSet<string> switches = ["link", "parents", "keep-git-dir", "unpack"];

    /// <summary>Takes the words that begin with <c>--</c>; quotes in them are removed. The word <c>--</c> ends the flags.</summary>
    internal static (ImmutableArray<KeyValuePair<string, string>> Flags, string Arguments) Take(string text, char escape)
    {
        var flags = ImmutableArray.CreateBuilder<KeyValuePair<string, string>>();
        var rest = text.AsSpan();
        while (rest.StartsWith("--"))
        {
            var flag = Word(rest, escape, out rest);
            if (flag == "--")
                break;
            var equals = flag.IndexOf('=', StringComparison.Ordinal);
            flags.Add(equals < 0 ? new(flag[2..], "") : new(flag[2..equals], flag[(equals + 1)..]));
        }
        return (flags.ToImmutable(), rest.ToString());
    }

    internal static void Check(Instruction instruction, Action<string, string?> report)
    {
        var allowed = known.GetValueOrDefault(instruction.Keyword) ?? [];
        foreach (var (name, value) in instruction.Flags)
        {
            if (!allowed.Contains(name))
                report($"unknown flag: {instruction.Keyword} --{name}{DockerfileSuggestions.Suggest(name, allowed, "--")}", $"--{name}");
            else if (switches.Contains(name) && value.Length > 0 && !bool.TryParse(value, out _))
                report($"invalid value for {instruction.Keyword} --{name}: {value} (true or false)", $"--{name}");
            else if (!switches.Contains(name) && value.Length == 0)
                report($"{instruction.Keyword} --{name} needs a value: --{name}=VALUE", $"--{name}");
        }
        foreach (var twice in instruction.Flags.Where(f => !repeated.Contains(f.Key)).GroupBy(f => f.Key).Where(g => g.Count() > 1))
            report($"{instruction.Keyword} --{twice.Key} is given twice", $"--{twice.Key}");
    }

    private static string Word(ReadOnlySpan<char> text, char escape, out ReadOnlySpan<char> rest)
    {
        var word = new StringBuilder();
        var quote = '\0';
        var i = 0;
        for (; i < text.Length && (quote != '\0' || text[i] is not (' ' or '\t')); i++)
        {
            if (text[i] == quote)
                quote = '\0';
            else if (quote == '\0' && text[i] is '"' or '\'' && quote == '\0')
                quote = text[i];
            else
                word.Append(text[i] == escape && i + 1 < text.Length && quote != '\'' ? text[++i] : text[i]);
        }
        rest = text[i..].TrimStart();
        return word.ToString();
    }
}
