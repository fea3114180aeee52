using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Cli.Commands.Contexts;
using Orchestrator.Cli.Commands.Users;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Security;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Oidc;

/// <summary><c>orch user login</c>: logs in through the cluster's provider, and keeps the session in a context.</summary>
internal static class UserLoginCommand
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(15);

    internal static Command Create(Shell shell)
    {
        var host = Flags.One("HOST");
        var name = Flags.Text("--name", "Name of the context (default: HOST)", "name");
        var user = Flags.Text("--user", "Log in as this user, if your groups give you several", "name");
        var flow = Flags.Text(
            "--flow", "browser, or device to confirm a code on another machine (default: browser, if this machine has one)", "flow");
        return new Command("login", "Log in with single sign-on at the dashboard's HOST, and switch to a context that works for 12 hours")
            .WithAction(shell, [name, user, flow, host], async (call, stop) =>
        {
            var address = ParseHost(call.Get(host));
            var context = call.Get(name) ?? address.Authority.Replace(':', '-').Replace("[", "ip-").Replace("]", "");
            CheckContext(call.Contexts(), context);
            var usesBrowser = FlagValues.OneOf(call, flow, "browser", "device") is { } chosen
                ? chosen == "browser"
                : BrowserFlow.HasBrowser(shell.Environment);
            var roots = RootFlags.Parse(call.Typed).Authority is { } file ? ReadRoot(Path.GetFullPath(file, shell.Folder)) : null;
            using var site = new LoginSite(address, roots, shell);
            var result = await WaitAsync(
                limit => usesBrowser
                    ? new BrowserFlow(shell).RunAsync(site, call.Get(user), limit)
                    : new DeviceFlow(shell).RunAsync(site, call.Get(user), limit),
                shell.Time, stop);
            if (result is not { User: { } loggedIn, Credentials: { } credentials })
            {
                throw new CommandException(
                    $"you may log in as several users: add {string.Join(" or ", result.Choices.Select(choice => $"--user {choice}"))}");
            }

            Save(call, context, loggedIn, credentials);
            await ReportAsync(call, context, loggedIn, stop);
            return 0;
        });
    }

    private static Uri ParseHost(string text)
    {
        var isUrl = Uri.TryCreate(text.Contains("://", StringComparison.Ordinal) ? text : $"https://{text}", UriKind.Absolute, out var url);
        return isUrl && url is { Scheme: "https", UserInfo: "" }
            ? new(url, "/")
            : throw new CommandException($"'{text}' is not the address of a cluster's dashboard, such as orch.shop.example");
    }

    /// <summary>Returns PEM, also for the DER that the dashboard offers.</summary>
    private static string ReadRoot(string path)
    {
        try
        {
            using var root = X509CertificateLoader.LoadCertificate(InputFile.Read(path));
            return root.ExportCertificatePem();
        }
        catch (CryptographicException)
        {
            throw new CommandException($"{TlsFiles.AuthorityFlag}: {path} is not a certificate");
        }
    }

    /// <summary>Only the context of an earlier login is replaced.</summary>
    private static void CheckContext(ContextStore store, string name)
    {
        ContextEditCommands.CheckName(name);
        if (store.Find(name) is not null && store.FindToken(name) is null)
            throw new CommandException($"context \"{name}\" already exists, and is not that of a login: choose another with --name");
    }

    private static async Task<LoginResult> WaitAsync(
        Func<CancellationToken, Task<LoginResult>> flow, TimeProvider time, CancellationToken stop)
    {
        using var deadline = new Deadline(MaxWait, time, stop);
        try
        {
            return await flow(deadline.Token);
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            throw new CommandException($"the login was not finished within {MaxWait.TotalMinutes:0} minutes");
        }
    }

    /// <summary>The context's own file comes last, so that an interrupted login leaves none that blocks the next.</summary>
    private static void Save(Invocation call, string name, string user, UserCredentials credentials)
    {
        var store = call.Contexts();
        store.SaveToken(name, credentials.Token);
        store.SaveTls(name, ContextStore.Endpoint, UserCredentialCommands.ListFiles(credentials));
        store.Save(UserCredentialCommands.CreateContext(name, user, credentials));
        call.Config.SetOwnContext(name);
    }

    /// <summary>A context is of no use if this machine cannot reach the managers.</summary>
    private static async Task ReportAsync(Invocation call, string context, string user, CancellationToken stop)
    {
        using var client = call.Shell.Connect(RootFlags.Parse(call.Typed) with { Context = context, Host = null, Authority = null });
        UserSpec self;
        try
        {
            self = await client.GetAsync<UserSpec>("/orch/whoami", stop);
        }
        catch (EngineUnreachableException failure)
        {
            throw new CommandException($"the login has succeeded, but no manager can be reached: {failure.Message}\n"
                + $"An admin can open that port, or name other addresses with \"orch user rotate {user} --address HOST\".");
        }

        await call.Shell.Out.WriteLineAsync(
            $"{self.Oidc} is logged in as {user} ({self.Role.ToWireName()}) until {self.ExpiresAt?.UtcDateTime:u}.");
        await call.Shell.Out.WriteLineAsync($"orch now uses the context \"{context}\". For docker: docker context use {context}");
        await call.WarnAsync(
        [
            .. EngineAddress.HostVariables.Prepend(EngineAddress.TokenVariable).Append("DOCKER_CONTEXT")
                .Where(variable => call.Shell.Environment.GetValueOrDefault(variable) is [_, ..] value && value != context)
                .Select(variable => $"WARNING: {variable} overrides the context: unset it"),
        ]);
    }
}
