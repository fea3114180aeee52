using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Orchestrator.Runtime;

namespace Orchestrator.Shim.Oci;

/// <summary>The arguments of <c>orch runtime</c>, as runc reads them: global flags, the command, its flags, its arguments.</summary>
internal sealed record RuntimeArguments
{
    /// <summary>Null: only help is wanted.</summary>
    public RuntimeVerb? Verb { get; private init; }

    public bool Help { get; private init; }
    public bool Version { get; private init; }
    public ImmutableArray<string> Arguments { get; private init; } = [];
    private ImmutableDictionary<string, ImmutableArray<string>> Flags { get; init; } =
        ImmutableDictionary<string, ImmutableArray<string>>.Empty;

    internal string Container => Arguments[0];

    internal bool Has(string flag) => Flags.ContainsKey(flag);

    /// <summary>The flag's last value.</summary>
    internal string? Get(string flag) => Flags.TryGetValue(flag, out var values) ? values[^1] : null;

    internal ImmutableArray<string> GetAll(string flag) => Flags.GetValueOrDefault(flag, []);

    internal int Number(string flag) => Get(flag) is not { } text ? 0
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw new RuntimeException($"--{flag} {text}: expected a number from 0 on");

    /// <exception cref="RuntimeException">The arguments are wrong.</exception>
    internal static RuntimeArguments Parse(IReadOnlyList<string> words)
    {
        var (flags, rest) = ReadFlags(words, RuntimeVerb.Global, passesOn: true);
        if (rest is [] || rest[0] == "help" || flags.ContainsKey("help") || flags.ContainsKey("version"))
            return new RuntimeArguments { Help = true, Version = flags.ContainsKey("version"), Flags = flags };
        if (RuntimeVerb.Refusal(rest[0]) is { } refusal)
            throw new RuntimeException($"{rest[0]} is not supported: {refusal}");
        var verb = RuntimeVerb.All.FirstOrDefault(v => v.Name == rest[0])
            ?? throw new RuntimeException(
                $"unknown command '{rest[0]}': one of {string.Join(", ", RuntimeVerb.All.Select(v => v.Name))} is expected");
        var (own, arguments) = ReadFlags([.. rest.Skip(1)], verb.Flags, verb.PassesOn);
        var call = new RuntimeArguments { Verb = verb, Help = own.ContainsKey("help"), Flags = flags.SetItems(own), Arguments = arguments };
        if (!call.Help && (arguments.Length < verb.MinArguments || arguments.Length > verb.MaxArguments))
            throw new RuntimeException($"usage: orch runtime {verb.Name} [FLAGS] {verb.Arguments}".TrimEnd());
        return call;
    }

    /// <summary>The text of <c>--help</c>.</summary>
    internal static string Usage(RuntimeVerb? verb)
    {
        var text = new StringBuilder();
        if (verb is null)
        {
            text.Append("Usage:  orch runtime [FLAGS] COMMAND\n\nRuns containers from OCI bundles, with the commands and flags of runc.\n\nCommands:\n");
            foreach (var known in RuntimeVerb.All)
                text.Append(CultureInfo.InvariantCulture, $"  {known.Name,-10}{known.Help}\n");
        }
        else
        {
            text.Append($"Usage:  orch runtime {verb.Name} [FLAGS] {verb.Arguments}".TrimEnd()).Append("\n\n").Append(verb.Help)
                .Append('\n');
        }
        var flags = (verb?.Flags ?? RuntimeVerb.Global).Where(f => f.Refusal is null).ToList();
        if (flags.Count > 0)
            text.Append("\nFlags:\n");
        foreach (var flag in flags)
            text.Append(CultureInfo.InvariantCulture,
                $"  {(flag.Letter is { } letter ? $"-{letter}, " : "    ")}{$"--{flag.Name} {flag.Value}",-30}{flag.Help}\n");
        return text.ToString();
    }

    /// <param name="passesOn">Whether the flags end at the first argument.</param>
    private static (ImmutableDictionary<string, ImmutableArray<string>> Flags, ImmutableArray<string> Others) ReadFlags(
        IReadOnlyList<string> words, ImmutableArray<RuntimeFlag> known, bool passesOn)
    {
        var flags = new Dictionary<string, ImmutableArray<string>>(StringComparer.Ordinal);
        var rest = new List<string>();
        for (var i = 0; i < words.Count; i++)
        {
            var word = words[i];
            if (word == "--" || word.Length < 2 || word[0] != '-')
            {
                rest.AddRange(word == "--" ? words.Skip(i + 1) : passesOn ? words.Skip(i) : [word]);
                if (word == "--" || passesOn)
                    break;
                continue;
            }

            // As in Go's flag package, one dash and two mean the same.
            var parts = word.TrimStart('-').Split('=', 2);
            if (parts[0] is "help" or "h" or "version" or "v")
            {
                flags[parts[0] is "help" or "h" ? "help" : "version"] = [];
                continue;
            }
            var flag = known.FirstOrDefault(f => f.Name == parts[0] || (parts[0].Length == 1 && f.Letter == parts[0][0]))
                ?? throw new RuntimeException($"unknown flag: {word}");
            var value = flag.Value is null ? parts.ElementAtOrDefault(1) ?? "true"
                : parts.ElementAtOrDefault(1)
                    ?? (++i < words.Count ? words[i] : throw new RuntimeException($"--{flag.Name} needs a value ({flag.Value})"));
            if (flag.Value is null && value is not ("true" or "false"))
                throw new RuntimeException($"--{flag.Name}={value}: expected true or false");
            if (flag.Value is null && value == "false")
                continue;
            if (flag.Refusal is { } refusal)
                throw new RuntimeException($"--{flag.Name} is not supported: {refusal}");
            flags[flag.Name] = flags.GetValueOrDefault(flag.Name, []).Add(value);
        }
        return (flags.ToImmutableDictionary(), [.. rest]);
    }
}
