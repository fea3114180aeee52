using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Cli.Commands;

/// <summary>Reads the values of options. An invalid value is an error that names the option.</summary>
internal static class FlagValues
{
    /// <summary>A name alone takes its value from the environment. It is left out if it is not set there.</summary>
    internal static List<string> Variables(
        IReadOnlyList<string> old, IEnumerable<string> given, IReadOnlyDictionary<string, string> environment)
    {
        var all = new List<string>(old);
        var replacedAt = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var text in given)
        {
            var equals = text.IndexOf('=');
            var name = equals < 0 ? text : text[..equals];
            if (name.Length == 0)
                throw new CommandException("invalid environment variable: it has no name; write NAME=value");
            replacedAt[name] = all.Count;
            if (equals >= 0)
                all.Add(text);
            else if (environment.TryGetValue(name, out var value))
                all.Add($"{name}={value}");
        }

        return [.. all.Where((variable, at) => variable.Split('=', 2) is not [var name, _] || at >= replacedAt.GetValueOrDefault(name))];
    }

    internal static IReadOnlyDictionary<string, string> Pairs(IReadOnlyDictionary<string, string> old, string[]? given)
    {
        if (given is not { Length: > 0 })
            return old;
        var all = new SortedDictionary<string, string>(old.ToDictionary(), StringComparer.Ordinal);
        foreach (var pair in given.Select(text => new CsvField(text)))
        {
            if (pair.Key.Length == 0)
                throw new CommandException($"invalid argument '{pair.Text}': the name is empty; write NAME=VALUE");
            all[pair.Key] = pair.Value ?? "";
        }
        return all;
    }

    internal static string? OneOf(Invocation call, Option<string?> option, params ReadOnlySpan<string> allowed) =>
        call.Get(option) is not { } text || allowed.Contains(text)
            ? call.Get(option)
            : throw new CommandException($"invalid value '{text}' for {option.Name}: use one of {string.Join(", ", allowed.ToArray())}");

    internal static ulong? Count(Invocation call, Option<string?> option) => call.Get(option) is not { } text ? null
        : ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count
        : throw new CommandException($"invalid value '{text}' for {option.Name}: it must be a whole number from 0");

    internal static long? Integer(Invocation call, Option<string?> option) => call.Get(option) is not { } text ? null
        : long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var count) ? count
        : throw new CommandException($"invalid value '{text}' for {option.Name}: it must be a whole number");

    internal static T? Parse<T>(Invocation call, Option<string?> option, Func<string, Parsed<T>> parse) where T : struct
    {
        if (call.Get(option) is not { } text)
            return null;
        var parsed = parse(text);
        return parsed.Error is null ? parsed.Value : throw new CommandException($"{option.Name}: {parsed.Error}");
    }

    internal static Ulimit Ulimit(string text) =>
        UlimitValidation.Parse(text) ?? throw new CommandException(UlimitValidation.Malformed(text));
}
