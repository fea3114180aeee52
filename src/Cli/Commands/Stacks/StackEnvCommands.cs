using System.CommandLine;
using System.Security.Cryptography;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary><c>orch stack env …</c>: the variables that the cluster keeps for a stack's file.</summary>
internal static class StackEnvCommands
{
    /// <summary>Hexadecimal digits need no quoting anywhere, and 64 of them are what programs ask for as a key.</summary>
    private const int GeneratedLength = 64;

    internal static Command Create(Shell shell) =>
        Flags.Group("env", "Manage the stored variables that a stack's Compose file can use", List(shell), Set(shell), Remove(shell));

    internal static string PathOf(string stack) => $"/orch/stacks/{EngineClient.Name(StackDeploy.Name(stack))}/env";

    private static Command List(Shell shell)
    {
        var (format, quiet, stack) = (Flags.Format(), Flags.Quiet("Only display names"), Flags.One("STACK"));
        var reveal = Flags.Switch("--show-secrets", "Show passwords and keys even on a terminal");
        return new Command("ls", "List a stack's variables").Also("list").WithAction(shell, [format, quiet, reveal, stack], async (call, stop) =>
        {
            var hides = shell.IsTerminal && !call.Get(reveal) && !call.Has(format);
            var listing = new Listing<string>(
                [
                    new("Name", "NAME", variable => variable.Split('=', 2)[0]),
                    new("Value", "VALUE", variable => hides ? SecretValues.Mask(variable) : variable.Split('=', 2)[^1]),
                ],
                ["Name", "Value"]);
            var stored = await call.Client.GetAsync<StackEnv>(PathOf(call.Get(stack)), stop);
            await call.WriteAsync(listing, stored.Env, call.FormatOf(null, format, quiet, "{{.Name}}"));
            return 0;
        });
    }

    private static Command Set(Shell shell)
    {
        var (files, stack) = (Flags.List("--env-file", "Read variables from a file in .env format", "list"), Flags.One("STACK"));
        var variables = new Argument<string[]>("VARIABLE")
        {
            Arity = ArgumentArity.ZeroOrMore, Description = "NAME=VALUE, or NAME to use the value of that environment variable",
        };
        var generate = Flags.Switch("--generate", "Generate a random value, such as a password or key, for each NAME that is not set yet");
        return new Command("set", "Set variables for the stack's next deploys")
            .WithAction(shell, [files, generate, stack, variables], async (call, stop) =>
        {
            if (call.Get(generate) && call.Has(files))
                throw new CommandException("conflicting options: --generate cannot be used with --env-file");
            if (call.Get(generate))
                return await GenerateAsync(call, call.Get(stack), call.Get(variables), stop);
            List<string> given = [.. await EnvFileFlag.ReadDotEnvAsync(call, call.Get(files)), .. call.Get(variables)];
            var unset = given.FindAll(text => !text.Contains('=', StringComparison.Ordinal) && !shell.Environment.ContainsKey(text));
            if (unset.Count > 0)
                throw new CommandException(DescribeUnset(unset, call.Get(variables)));
            return await ChangeAsync(call, call.Get(stack), new() { Set = FlagValues.Variables([], given, shell.Environment) }, stop);
        });
    }

    /// <summary>A file's line without "=" may be a part of a key, so only arguments are named.</summary>
    private static string DescribeUnset(List<string> unset, string[] arguments) => unset.TrueForAll(arguments.Contains)
        ? $"this shell does not export {string.Join(", ", unset)}: write NAME=VALUE"
        : "--env-file: a line has no \"=\" and is not the name of an exported variable: put multi-line values in quotes";

    /// <summary>A value that exists stays, so a script can run the command before every deploy.</summary>
    private static async Task<int> GenerateAsync(Invocation call, string stack, string[] names, CancellationToken stop)
    {
        if (names.Length == 0 || names.Any(name => name.Contains('=', StringComparison.Ordinal)))
            throw new CommandException("--generate expects variable names without values");
        var stored = EnvironmentList.ByName((await call.Client.GetAsync<StackEnv>(PathOf(stack), stop)).Env);
        var isSet = names.Distinct(StringComparer.Ordinal).ToLookup(name => stored.GetValueOrDefault(name) is { Length: > 0 });
        await call.WarnAsync([.. isSet[true].Select(name => $"{name} is already set, and was not changed.")]);
        string[] made = [.. isSet[false].Select(name => $"{name}={RandomNumberGenerator.GetHexString(GeneratedLength, lowercase: true)}")];
        return made.Length == 0 ? 0 : await ChangeAsync(call, stack, new() { Set = made }, stop);
    }

    private static Command Remove(Shell shell)
    {
        var (stack, names) = (Flags.One("STACK"), Flags.Several("VARIABLE"));
        return new Command("rm", "Remove variables from a stack").Also("remove").WithAction(
            shell, [stack, names], (call, stop) => ChangeAsync(call, call.Get(stack), new() { Remove = call.Get(names) }, stop));
    }

    private static async Task<int> ChangeAsync(Invocation call, string stack, StackEnvChange change, CancellationToken stop)
    {
        await call.Client.SendAsync(HttpMethod.Post, PathOf(stack), change, stop);
        foreach (var variable in change.Set.Concat(change.Remove))
            await call.Shell.Out.WriteLineAsync(variable.Split('=', 2)[0]);
        await call.Shell.Out.FlushAsync(stop);
        await call.WarnAsync([$"The change takes effect with the next deploy of {stack}."]);
        return 0;
    }
}
