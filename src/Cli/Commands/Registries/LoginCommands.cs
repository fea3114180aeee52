using System.CommandLine;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Registries;

/// <summary><c>orch login</c> and <c>orch logout</c></summary>
internal static class LoginCommands
{
    internal static Command LogIn(Shell shell)
    {
        var user = Flags.Text("--username", "Username", "string", "-u");
        var password = Flags.Text("--password", "Password or Personal Access Token (PAT)", "string", "-p");
        var fromInput = Flags.Switch("--password-stdin", "Take the Password or Personal Access Token (PAT) from stdin");
        var server = new Argument<string?>("SERVER") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("login", "Authenticate to a registry")
            .WithAction(shell, [user, password, fromInput, server], async (call, stop) =>
        {
            var domain = RegistryNames.Parse(call.Get(server));
            if (call.Get(fromInput) && call.Has(password))
                throw new CommandException("--password and --password-stdin are mutually exclusive");
            if (call.Get(fromInput) && string.IsNullOrEmpty(call.Get(user)))
                throw new CommandException("Must provide --username with --password-stdin");
            if (call.Has(password))
                await shell.Error.WriteLineAsync("WARNING! Using --password via the CLI is insecure. Use --password-stdin.");
            var credentials = await AskAsync(call, domain, call.Get(user), call.Get(password), call.Get(fromInput), stop);
            var reply = await call.Client.SendAsync<RegistryAuth, RegistryLoginReply>(HttpMethod.Post, "/auth", credentials, stop);
            var logins = call.Logins();
            if (!await logins.StoreAsync(domain, credentials, stop))
            {
                await shell.Error.WriteLineAsync(
                    $"\nWARNING! Your credentials are stored unencrypted in '{logins.FilePath}'.\nConfigure a credential helper (credsStore or credHelpers in that file) to remove this warning.\n");
            }
            await shell.Out.WriteLineAsync(reply.Status);
            return 0;
        });
    }

    internal static Command LogOut(Shell shell)
    {
        var server = new Argument<string?>("SERVER") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("logout", "Log out from a registry").WithAction(shell, [server], async (call, stop) =>
        {
            var domain = RegistryNames.Parse(call.Get(server));
            await shell.Out.WriteLineAsync($"Removing login credentials for {RegistryNames.KeyOf(domain)}");
            await call.Logins().EraseAsync(domain, stop);
            return 0;
        });
    }

    private static async Task<RegistryAuth> AskAsync(
        Invocation call, string domain, string? user, string? password, bool fromInput, CancellationToken stop)
    {
        var server = RegistryNames.KeyOf(domain);
        if (user is null && password is null)
        {
            // As in docker, saved credentials are used without asking.
            var kept = await call.Logins().FindAsync(domain, stop);
            if (kept.Login is { } login)
                return new() { Username = login.Name, Password = login.Password, ServerAddress = server };
        }
        if (fromInput)
        {
            await using var input = call.Shell.OpenInput();
            password = (await InputFile.ReadTextAsync(input, "the password on stdin", stop)).TrimEnd('\r', '\n');
        }
        else if (!call.Shell.InputIsTerminal && (string.IsNullOrEmpty(user) || password is null))
        {
            throw new CommandException(
                "cannot ask for username and password, because standard input is not a terminal: use --username and --password-stdin");
        }
        user ??= await TypedAsync(call, "Username: ", isShown: true);
        password ??= await TypedAsync(call, "Password: ", isShown: false);
        return user.Length > 0 && password.Length > 0
            ? new() { Username = user, Password = password, ServerAddress = server }
            : throw new CommandException("username and password are both required");
    }

    private static async Task<string> TypedAsync(Invocation call, string question, bool isShown)
    {
        await call.Shell.Error.WriteAsync(question);
        return isShown ? (Console.ReadLine() ?? "").Trim() : await Terminals.PasswordPrompt.ReadAsync(call.Shell);
    }
}
