using System.CommandLine;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orchestrator.Cli.Client;
using Orchestrator.Dashboard;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Security;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>
/// <c>orch dashboard</c>: shows the cluster in a browser. The command speaks to the daemon with the user's own credentials.
/// </summary>
internal static class DashboardCommand
{
    private const int MinPasswordLength = 12;

    internal static Command Create(Shell shell)
    {
        var listen = Flags.Text("--listen", "Address to listen on. An address that other machines can reach also requires --tlscert, "
            + "--tlskey, and --users or --password-file (default 127.0.0.1 and a free port)", "IP:PORT");
        var readOnly = Flags.Switch(
            "--read-only", "Read-only mode: no changes to the cluster, no terminals, and no access to files in containers");
        var certificate = Flags.Text(TlsFiles.CertificateFlag, "TLS certificate for HTTPS, in PEM format, followed by its chain", "file");
        var key = Flags.Text(TlsFiles.KeyFlag, "Private key of the certificate, in PEM format", "file");
        var password = Flags.Text(
            "--password-file", $"File with the dashboard's password, at least {MinPasswordLength} characters", "file");
        var selfSigned = Flags.Switch(
            "--self-signed", "Generate a self-signed certificate at startup, for a route with \"protocol: https\"");
        var users = Flags.Switch("--users", "Require a user's token to log in. The dashboard then has that user's permissions");
        return new Command("dashboard", "Open the web dashboard of the cluster")
            .WithAction(shell, [listen, readOnly, certificate, key, selfSigned, password, users], async (call, stop) =>
        {
            if (call.Get(selfSigned) && (call.Has(certificate) || call.Has(key)))
                throw new CommandException($"{selfSigned.Name} conflicts with {certificate.Name} and {key.Name}");
            var options = Read(
                call,
                new()
                {
                    ReadOnly = call.Get(readOnly), AsksForToken = call.Get(users),
                    Certificate = call.Get(selfSigned) ? SignOwnCertificate(call.Now) : null,
                },
                call.Get(listen), (call.Get(certificate), call.Get(key)), call.Get(password));
            call.Client.IsRedacted = options.ReadOnly;
            await call.Client.SendAsync(HttpMethod.Get, "/_ping", stop); // reports a wrong address here, not in the browser
            using var log = new ConsoleLog(shell.Error, shell.Time);
            using var logs = log.Factory(new LogFilter(LogLevel.Error));
            await using var server =
                await DashboardServer.StartAsync(options, CreateDaemonClient(call.Client), OwnRoutes(call), shell.Time, logs, stop);
            if (!options.HasLogin)
                await PrintLoginUrlsAsync(shell, server).WaitAsync(stop); // a read of stdin that is still pending ends with this process
            else
                await PrintAsync(shell, $"The dashboard is at {server.Address}");
            await Task.Delay(Timeout.InfiniteTimeSpan, shell.Time, stop);
            return 0;
        });
    }

    /// <summary>The same dashboard inside a manager's daemon, for as long as that runs.</summary>
    /// <param name="call">Its client must be anonymous.</param>
    internal static RequestDelegate Host(Invocation call, DashboardCluster cluster, ILoggerFactory logs)
    {
        var options = new DashboardOptions { AsksForToken = true, Cluster = cluster };
        return DashboardServer.CreateHandler(options, CreateDaemonClient(call.Client), OwnRoutes(call), call.Shell.Time, logs);
    }

    private static Action<DashboardRoutes, ApiRouter> OwnRoutes(Invocation call) => (routes, router) =>
    {
        router.MapFault(Translate);
        new DashboardFileRoutes(call.Client, call.Shell.Time).Map(routes);
        new DashboardStackRoutes(call).Map(routes);
    };

    /// <summary>Prints an address with a key, and another one whenever the user presses Enter.</summary>
    private static async Task PrintLoginUrlsAsync(Shell shell, DashboardServer server)
    {
        await PrintAsync(shell, "Open this address in a browser. It works only once:\n\n"
            + $"    {server.NewLoginUrl()}\n\nThe dashboard runs until you press Ctrl+C.");
        if (!shell.InputIsTerminal)
            return;
        await PrintAsync(shell, "Press Enter to get a link for another browser.");
        using var input = new StreamReader(shell.OpenInput());
        while (await input.ReadLineAsync() is not null)
            await PrintAsync(shell, $"    {server.NewLoginUrl()}");
    }

    private static async Task PrintAsync(Shell shell, string text)
    {
        await shell.Out.WriteLineAsync(text);
        await shell.Out.FlushAsync();
    }

    private static DaemonClient CreateDaemonClient(EngineClient client) => new(
        client.Address.Url,
        (method, path, body, stop) => client.OpenAsync(method, path, body, stop),
        async (path, body, stop) => (await client.HijackAsync(path, body, stop)).Stream)
    {
        ActAs = token => client.ActingToken = token,
        ActFrom = address => client.ActingAddress = address,
        IdentifyAsync = stop => IdentifyAsync(client, stop),
    };

    private static async Task<UserSpec?> IdentifyAsync(EngineClient client, CancellationToken stop)
    {
        try
        {
            return await client.GetConcurrentlyAsync<UserSpec>("/orch/whoami", stop);
        }
        catch (EngineException refused) when (refused.Status is 401 or 404)
        {
            return null; // 404: Docker's daemon, which would ignore the token and serve the call as an admin's
        }
    }

    private static ApiException? Translate(Exception failure) => failure switch
    {
        EngineException refused => new(refused.Status, refused.Message, refused.Problems, refused),
        EngineUnreachableException or OutdatedDaemonException => new(502, failure.Message, inner: failure),
        CommandException wrong => new(StatusCodes.Status400BadRequest, wrong.Message, inner: wrong),
        _ => null,
    };

    /// <summary>The proxy does not verify a task's certificate. This one only encrypts the password between the nodes.</summary>
    private static SslStreamCertificateContext SignOwnCertificate(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=orch dashboard", key, HashAlgorithmName.SHA256);
        var certificate = PortableTls.MakeUsable(request.CreateSelfSigned(now.AddDays(-1), now.AddYears(10)));
        return SslStreamCertificateContext.Create(certificate, null, offline: true);
    }

    /// <exception cref="CommandException">Names every flag that is wrong.</exception>
    private static DashboardOptions Read(
        Invocation call, DashboardOptions options, string? listen, (string? Certificate, string? Key) files, string? password)
    {
        var problems = new List<Problem>();
        if (listen is not null && (!IPEndPoint.TryParse(listen, out var address) || !listen.Contains(':', StringComparison.Ordinal)))
            problems.Add(new("--listen", $"'{listen}' is not an address: write IP:PORT, for example 127.0.0.1:8080"));
        else if (listen is not null)
            options = options with { Listen = IPEndPoint.Parse(listen) };
        if (files is { Certificate: { } certificate, Key: { } key })
            options = options with { Certificate = new TlsFiles("", At(certificate), At(key)).ReadOwn(problems, call.Now) };
        else if (files.Certificate is not null || files.Key is not null)
            problems.Add(
                new(files.Key is null ? TlsFiles.KeyFlag : TlsFiles.CertificateFlag,
                    $"is required too: {TlsFiles.CertificateFlag} and {TlsFiles.KeyFlag} belong together"));
        if (password is not null)
            options = options with { Password = InputFile.ReadText(At(password)).TrimEnd('\r', '\n') };
        if (options.Password is { Length: < MinPasswordLength })
            problems.Add(
                new("--password-file",
                    $"{password} contains a password of {options.Password.Length} characters: use {MinPasswordLength} or more"));
        var hasTls = files.Certificate is not null || options.Certificate is not null;
        if (!IPAddress.IsLoopback(options.Listen.Address) && (!hasTls || !options.HasLogin))
            problems.Add(new("--listen", $"other hosts can reach {options.Listen}, so {TlsFiles.CertificateFlag}, {TlsFiles.KeyFlag} and "
                + "--password-file are required (or --users instead of --password-file): without them, anyone on those hosts could read "
                + "and change the cluster"));
        return problems.Count == 0 ? options : throw new CommandException(string.Join('\n', problems));

        string At(string file) => Path.GetFullPath(file, call.Shell.Folder);
    }
}
