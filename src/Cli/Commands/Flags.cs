using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Commands.Names;

namespace Orchestrator.Cli.Commands;

/// <summary>Options that many commands share, and helpers for building commands.</summary>
internal static class Flags
{
    internal const string FormatWords =
        "'table', 'table TEMPLATE', 'json', or a Go template over the fields that {{json .}} shows";

    internal const string NoTruncName = "--no-trunc";

    internal static Option<bool> Quiet(string what) => new("--quiet", "-q") { Description = what };

    internal static Option<string?> Format() => new("--format") { Description = FormatWords, HelpName = "string" };

    internal static Option<bool> NoTrunc() => new(NoTruncName) { Description = "Don't truncate output" };

    internal static Option<string[]> Filter() => List("--filter", "Filter output based on conditions provided", "filter", "-f");

    /// <summary>An option that may be repeated.</summary>
    internal static Option<string[]> List(string name, string what, string helpName, params string[] aliases) =>
        new(name, aliases)
        {
            Description = what, HelpName = helpName, Arity = ArgumentArity.OneOrMore, AllowMultipleArgumentsPerToken = false,
        };

    internal static Option<string?> Text(string name, string what, string helpName = "string", params string[] aliases) =>
        new(name, aliases) { Description = what, HelpName = helpName };

    internal static Option<bool> Switch(string name, string what, params string[] aliases) => new(name, aliases) { Description = what };

    /// <summary>An option whose value must be an integer.</summary>
    internal static Option<int?> Integer(string name, string what, string helpName = "int", params string[] aliases) => new(name, aliases)
    {
        Description = what,
        HelpName = helpName,
        CustomParser = result =>
        {
            if (int.TryParse(result.Tokens[0].Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
                return number;
            result.AddError($"invalid value '{result.Tokens[0].Value}' for {name}: it must be a whole number");
            return null;
        },
    };

    internal static Argument<string> One(string name) => new(name) { Arity = ArgumentArity.ExactlyOne };

    internal static Argument<string[]> Several(string name) => new(name) { Arity = ArgumentArity.OneOrMore };

    /// <summary>Turns repeated <c>KEY=VALUE</c> filters into the API's form.</summary>
    internal static Dictionary<string, IReadOnlyList<string>> Filters(
        string[]? given, params ReadOnlySpan<(string Key, string Value)> always)
    {
        var filters = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        foreach (var filter in given ?? [])
        {
            var equals = filter.IndexOf('=');
            if (equals <= 0)
                throw new CommandException($"invalid filter '{filter}': write KEY=VALUE");
            Add(filter[..equals].Trim().ToLowerInvariant(), filter[(equals + 1)..].Trim());
        }
        foreach (var (key, value) in always)
            Add(key, value);
        return filters;

        void Add(string key, string value) => filters[key] = [.. filters.GetValueOrDefault(key) ?? [], value];
    }

    /// <summary>Gives a command its options and arguments, and the action that it runs.</summary>
    internal static Command WithAction(this Command command, Shell shell, IEnumerable<Symbol> parts, CommandAction act)
    {
        foreach (var part in parts)
        {
            if (part is Option option)
                command.Options.Add(option);
            else
                command.Arguments.Add((Argument)part);
        }
        command.SetAction(async (parsed, stop) =>
        {
            using var call = new Invocation(parsed, shell);
            try
            {
                return await act(call, stop);
            }
            catch (Client.EngineException e)
            {
                throw new CommandException(await call.WithHintAsync(CommandLine.Message(e, parsed), stop));
            }
            catch (CommandException e)
            {
                throw new CommandException(await call.WithHintAsync(e.Message, stop), e.ExitCode);
            }
        });
        return command;
    }

    /// <summary>Adds options that commands share.</summary>
    internal static Command With(this Command command, IEnumerable<Option> options)
    {
        foreach (var option in options)
            command.Options.Add(option);
        return command;
    }

    internal static Command Also(this Command command, params ReadOnlySpan<string> aliases)
    {
        foreach (var alias in aliases)
            command.Aliases.Add(alias);
        return command;
    }

    internal static Command Group(string name, string what, params ReadOnlySpan<Command> commands)
    {
        var group = new Command(name, what);
        foreach (var command in commands)
            group.Subcommands.Add(command);
        return group;
    }

    /// <summary>Runs the action for each name and prints every failure. The exit code is 1 if there was a failure.</summary>
    internal static async Task<int> EachAsync(this Invocation call, IEnumerable<string> names, Func<string, Task> act)
    {
        var failed = false;
        foreach (var name in names)
        {
            try
            {
                await act(name);
            }
            catch (Client.EngineException e)
            {
                await call.Shell.WriteErrorAsync(await call.WithHintAsync(CommandLine.DaemonError(e, call.Typed), CancellationToken.None));
                failed = true;
            }
        }
        return failed ? 1 : 0;
    }

    /// <summary>Removes each name. As in docker, <c>--force</c> prints that something does not exist, but does not fail.</summary>
    internal static Task<int> RemoveEachAsync(this Invocation call, IEnumerable<string> names, bool force, Func<string, Task> remove) =>
        call.EachAsync(names, async name =>
        {
            try
            {
                await remove(name);
            }
            catch (Client.EngineException e) when (force && e.Status == 404)
            {
                await call.Shell.WriteErrorAsync(CommandLine.DaemonError(e, call.Typed));
            }
        });
}
