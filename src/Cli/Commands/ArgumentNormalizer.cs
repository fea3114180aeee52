using System.CommandLine;

namespace Orchestrator.Cli.Commands;

/// <summary>The words for the parser, and the command that they name.</summary>
/// <param name="Path">The command's full name, such as <c>orch service create</c>.</param>
/// <param name="Unknown">The word in the place of a command's name, if there is no such command.</param>
internal sealed record NormalizedArguments(IReadOnlyList<string> Tokens, string Path, Command Command, string? Unknown);

/// <summary>
/// Normalizes the words of a command line so that the parser follows docker's rules. Some commands run a program (<c>service create IMAGE
/// sh -c …</c>): after their first argument nothing is an option of orch, so <c>--</c> is inserted before it. A switch takes a value only
/// after <c>=</c>, and it must be a boolean. <c>--flag=</c> is an empty value. A flag that takes a value must not end the line.
/// </summary>
internal static class ArgumentNormalizer
{
    private static readonly string[] ProgramCommands =
    [
        "orch service create", "orch run", "orch create", "orch exec", "orch container run", "orch container create", "orch container exec",
        "orch top", "orch container top", "orch lab exec", "orch runtime",
    ];

    /// <summary>The position of the command's name, after the root's own options; the number of words if there is no name.</summary>
    internal static int First(Command root, IReadOnlyList<string> args)
    {
        var at = 0;
        while (at < args.Count && args[at].StartsWith('-'))
            at += TakesNext(args[at], root.Options) ? 2 : 1;
        return Math.Min(at, args.Count);
    }

    /// <exception cref="CommandException">A flag lacks its value, or a switch has a value that is not a boolean.</exception>
    internal static NormalizedArguments Normalize(Command root, IReadOnlyList<string> args)
    {
        var (command, path, tokens) = (root, "orch", new List<string>());
        var inArguments = false;
        for (var at = 0; at < args.Count; at++)
        {
            var word = args[at];
            if (word == "--")
                return Rest(at);
            if (word.Length > 1 && word[0] == '-')
            {
                var options = command.Options.Concat(root.Options).ToList();
                tokens.AddRange(Flag(word, options, path));
                if (!TakesNext(word, options) || OmitsValue(word, options, args.ElementAtOrDefault(at + 1)))
                    continue;
                if (++at == args.Count)
                    throw new CommandException(
                        $"flag needs an argument: {word}\n\nRun '{path} --help' for more information", CommandLine.BadFlag);
                tokens.Add(args[at]);
            }
            else if (!inArguments && FindSubcommand(command, word) is { } next)
            {
                if (command.Name == "build" && !HasArgument(next, args.Skip(at + 1).ToList()))
                {
                    // "orch build watch" builds the folder "watch", and "orch build watch URL" watches a branch.
                    tokens.Add("./" + word);
                    inArguments = true;
                    continue;
                }

                (command, path) = (next, $"{path} {next.Name}");
                tokens.Add(word);
            }
            else if (command.Subcommands.Count > 0 && command.Arguments.Count == 0)
            {
                return new NormalizedArguments(tokens, path, command, word);
            }
            else if (ProgramCommands.Contains(path) || FindSubcommand(command, word) is not null) // as in "stack watch URL logs"
            {
                tokens.Add("--");
                return Rest(at);
            }
            else
            {
                inArguments = true;
                tokens.Add(word);
            }
        }
        return new NormalizedArguments(tokens, path, command, null);

        NormalizedArguments Rest(int at) => new([.. tokens, .. args.Skip(at)], path, command, null);
    }

    private static Command? FindSubcommand(Command command, string word) =>
        command.Subcommands.FirstOrDefault(c => c.Name == word || c.Aliases.Contains(word));

    /// <summary>Whether the words give the command an argument, or ask for its help.</summary>
    private static bool HasArgument(Command command, List<string> words)
    {
        var first = First(command, words);
        return first < words.Count || words.Exists(word => word is "--help" or "-h" or "-?");
    }

    private static IEnumerable<string> Flag(string word, IReadOnlyList<Option> options, string path)
    {
        var equals = word.IndexOf('=');
        if (equals < 0 || options.FirstOrDefault(o => o.Name == word[..equals] || o.Aliases.Contains(word[..equals])) is not { } option)
            return [word];
        var (name, value) = (word[..equals], word[(equals + 1)..]);
        if (!IsSwitch(option))
            return value.Length == 0 ? [name, ""] : [word];
        // The words that Go's strconv.ParseBool accepts.
        return value switch
        {
            "1" or "t" or "T" or "TRUE" or "true" or "True" => [$"{name}=true"],
            "0" or "f" or "F" or "FALSE" or "false" or "False" => [$"{name}=false"],
            _ => throw new CommandException($"invalid argument '{value}' for {name}: it is a switch, so write true or false\n\nRun '{path} --help' for more information", CommandLine.BadFlag),
        };
    }

    private static bool TakesNext(string token, IEnumerable<Option> options)
    {
        if (token is "--" or "-" || token.Contains('='))
            return false;
        var name = token.StartsWith("--", StringComparison.Ordinal) ? token : "-" + token[^1];
        var option = options.FirstOrDefault(o => o.Name == token || o.Aliases.Contains(token))
            ?? options.FirstOrDefault(o => o.Name == name || o.Aliases.Contains(name));
        return option is not null && !IsSwitch(option) && option.Arity.MaximumNumberOfValues > 0
            && !AttachedValue(token, options);
    }

    /// <summary>A flag whose value is optional has none before another flag, or at the end.</summary>
    private static bool OmitsValue(string token, List<Option> options, string? next) =>
        next is null or ['-', ..] && options.Exists(option => option.Name == token && option.Arity.Equals(ArgumentArity.ZeroOrOne));

    internal static bool IsSwitch(Option option) => option.ValueType == typeof(bool) || option.ValueType == typeof(bool?);

    /// <summary>Whether the word contains the value, as in <c>-p80:80</c>.</summary>
    private static bool AttachedValue(string token, IEnumerable<Option> options) =>
        token.Length > 2 && token[1] != '-'
        && options.FirstOrDefault(o => o.Aliases.Contains(token[..2])) is { } first && !IsSwitch(first);
}
