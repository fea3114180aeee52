using System.CommandLine;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Security;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Systems;

/// <summary>
/// <c>orch system certificates</c>: creates a CA in a folder, and below it the files that a daemon and its clients need for the Engine API
/// over TCP, with docker's file names. This is not the cluster's CA: every node has a certificate of that one.
/// </summary>
internal static partial class CertificatesCommand
{
    private const string Server = "server";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    internal static Command Create(Shell shell)
    {
        var folder = Flags.One("FOLDER");
        var hosts = Flags.List("--host", "Name or address by which clients reach the daemon; may be repeated", "name");
        var clients = Flags.List("--client", "Name of a client that may use the daemon; may be repeated", "name");
        var days = new Option<int>("--days")
        {
            Description = "How long certificates are valid", HelpName = "days", DefaultValueFactory = _ => 365,
        };
        return new Command("certificates", "Create a CA, and certificates for a daemon and its clients, for the Engine API over TCP")
            .WithAction(
            shell, [folder, hosts, clients, days],
            (call, _) => MakeAsync(
                shell, Path.GetFullPath(call.Get(folder), shell.Folder), call.Get(hosts) ?? [], call.Get(clients) ?? [], call.Get(days)));
    }

    /// <summary>Returns all problems, before any file is written.</summary>
    internal static IReadOnlyList<Problem> Check(string folder, IReadOnlyList<string> hosts, IReadOnlyList<string> clients, int days)
    {
        var problems = new List<Problem>();
        if (hosts.Count == 0 && clients.Count == 0)
            problems.Add(
                new("", "give --host NAME for the daemon's certificate, --client NAME for a client's, or both; they may be repeated"));
        problems.AddRange(hosts.Where(h => Uri.CheckHostName(h.Trim('[', ']')) == UriHostNameType.Unknown)
            .Select(h => new Problem("--host", $"'{h}' is not a host name or address; leave out scheme and port")));
        problems.AddRange(
            clients.Where(c => c == Server || !Plain().IsMatch(c))
                .Select(c => new Problem(
                    "--client", $"'{c}' cannot be the name of a folder next to '{Server}': use letters, digits, '-', '_' and '.'")));
        problems.AddRange(clients.GroupBy(c => c, StringComparer.Ordinal).Where(g => g.Count() > 1)
            .Select(g => new Problem("--client", $"'{g.Key}' is given twice")));
        if (days is < 1 or > 3650)
            problems.Add(new("--days", $"{days.ToString(CultureInfo.InvariantCulture)} is not from 1 to 3650"));
        foreach (var (flag, name) in clients.Select(c => ("--client", c)).Concat(hosts.Count > 0 ? [("--host", Server)] : []))
        {
            if (Directory.Exists(Path.Combine(folder, name)))
                problems.Add(new(flag, $"{Path.Combine(folder, name)} already exists: remove it first to create new certificates"));
        }

        var (root, key) = (File.Exists(RootPath(folder)), File.Exists(KeyPath(folder)));
        if (root != key)
            problems.Add(new("FOLDER", $"{(root ? KeyPath(folder) : RootPath(folder))} is missing, although the other file of the CA exists: restore it, or use another folder"));
        return problems;
    }

    private static async Task<int> MakeAsync(Shell shell, string folder, string[] hosts, string[] clients, int days)
    {
        var problems = Check(folder, hosts, clients, days);
        if (problems.Count > 0)
            throw new CommandException(string.Join('\n', problems));
        var (now, validity) = (shell.Time.GetUtcNow(), TimeSpan.FromDays(days));
        Directory.CreateDirectory(folder);
        var authority = Authority(folder, now);
        var quoted = ShellQuoting.Quote(folder);
        if (hosts.Length > 0)
        {
            string[] names = [.. hosts.Select(h => h.Trim('[', ']'))];
            Issue(Path.Combine(folder, Server), authority, key => authority.IssueFor(TlsFiles.DaemonName, key, names, now, validity));
            await shell.Out.WriteLineAsync($"For the daemon:  orch daemon -H tcp://0.0.0.0 --tlsverify --tlscacert {quoted}/{Server}/ca.pem --tlscert {quoted}/{Server}/cert.pem --tlskey {quoted}/{Server}/key.pem");
        }

        foreach (var client in clients)
        {
            Issue(Path.Combine(folder, client), authority, key => authority.IssueFor(client, key, [], now, validity));
            await shell.Out.WriteLineAsync($"For {client}:  export DOCKER_HOST=tcp://{ShellQuoting.Quote(hosts.Length > 0 ? hosts[0] : "HOST")}:2376 DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH={quoted}/{client}");
        }

        await shell.Out.WriteLineAsync($"Keep {KeyPath(folder)} secret: anyone who has it can become root on the daemon's host.");
        return 0;
    }

    private static CertificateAuthority Authority(string folder, DateTimeOffset now)
    {
        if (File.Exists(KeyPath(folder)))
        {
            try
            {
                return CertificateAuthority.FromPem(InputFile.ReadText(RootPath(folder)), InputFile.ReadText(KeyPath(folder)));
            }
            catch (CryptographicException unusable)
            {
                throw new CommandException($"the CA in {folder} can't be used: {unusable.Message}");
            }
        }

        var authority = CertificateAuthority.Create(now, "orch-api-ca");
        Write(KeyPath(folder), authority.KeyPem + "\n", OwnerOnly);
        Write(RootPath(folder), authority.CertificatePem + "\n", OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        return authority;
    }

    private static void Issue(string folder, CertificateAuthority authority, Func<ECDsa, X509Certificate2> issue)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = issue(key);
        PrivateFiles.CreateDirectory(folder);
        Write(Path.Combine(folder, "ca.pem"), authority.CertificatePem + "\n", OwnerOnly);
        Write(Path.Combine(folder, "cert.pem"), certificate.ExportCertificatePem() + "\n", OwnerOnly);
        Write(Path.Combine(folder, "key.pem"), key.ExportPkcs8PrivateKeyPem() + "\n", OwnerOnly);
    }

    private static void Write(string path, string text, UnixFileMode mode)
    {
        using var file = new StreamWriter(PrivateFiles.Create(path, FileMode.CreateNew, mode));
        file.Write(text);
    }

    private static string RootPath(string folder) => Path.Combine(folder, "ca.pem");

    private static string KeyPath(string folder) => Path.Combine(folder, "ca-key.pem");

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}\z", RegexOptions.CultureInvariant)]
    private static partial Regex Plain();
}
