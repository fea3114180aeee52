using System.Net;
using System.Net.Sockets;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Security;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Daemon.Settings;

/// <summary>Validates the daemon's options and finds all problems. Each problem names the flag.</summary>
internal sealed class OptionsCheck(DaemonOptions options)
{
    /// <summary>The longest path a unix socket can have (unix(7), sun_path with its end).</summary>
    private const int MaxSocketPathLength = 107;

    private readonly List<Problem> problems = [];

    internal IReadOnlyList<Problem> Run()
    {
        CheckRoots();
        foreach (var host in options.Hosts)
            Add("--host", CheckHost(host));
        CheckTls();
        if (options.MetricsAddress is { Length: > 0 } metrics && ReadMetricsAddress(metrics, out var misread) is null)
            Add("--metrics-addr", $"'{metrics}' {misread}");
        Add("--cgroup-parent", CheckCgroupParent(options.CgroupParent ?? ""));
        Add("--default-addr-pool", options.DefaultAddressPools.Where(p => AddressPoolParser.Parse(p) is null)
            .Select(p => $"'{p}' is not base=10.0.0.0/8,size=24"));
        Add("--default-address-pool", options.LocalAddressPools.Where(p => AddressPoolParser.ParseLocal(p) is null)
            .Select(p => $"'{p}' is not base=10.0.0.0/8,size=24 or base=fd00:1::/48,size=64"));
        if (options.Journal is not null)
            Add("--journal", JournalAddress.ProblemsOnThisHost(options.Journal));
        if (options.LogLevel is not ("debug" or "info" or "warn" or "error" or "fatal"))
            Add("--log-level", $"'{options.LogLevel}' is not one of debug, info, warn, error, fatal");
        if (options.LogFormat is not ("text" or "json"))
            Add("--log-format", $"'{options.LogFormat}' is not one of text, json");
        CheckDefaults();
        problems.AddRange(options.DefaultNetwork.Check(options.DefaultBridge.Name));
        problems.AddRange(options.Containers.Check());
        problems.AddRange(BackupOptions.Check(options));
        problems.AddRange(options.BuildCache.Check());
        problems.AddRange(options.Cleanup.Check());
        problems.AddRange(options.TaskLogs.Check());
        problems.AddRange(options.Devices.Check());
        CheckTransfers();
        Add("--label", options.Labels.Where(l => l.IndexOf('=', StringComparison.Ordinal) < 1).Select(l => $"'{l}' is not key=value"));
        Add("--label",
            options.Labels.Distinct(StringComparer.Ordinal).GroupBy(l => l.Split('=')[0], StringComparer.Ordinal).Where(g => g.Count() > 1)
            .Select(g => $"conflict labels for {string.Join(" and ", g)}"));
        return problems;
    }

    /// <summary>Without an address, as in <c>:9323</c>, it is every address of the host.</summary>
    internal static IPEndPoint? ReadMetricsAddress(string text, out string misread)
    {
        misread = "has no port: write ADDRESS:PORT, such as 127.0.0.1:9323";
        return text.EndsWith(']') || !text.Contains(':', StringComparison.Ordinal)
            ? null
            : ApiAddress.Listen($"tcp://{(text[0] == ':' ? "0.0.0.0" : "")}{text}", out misread);
    }

    /// <summary>A relative path starts at the cgroup root too. A bare slice is systemd's name for another path.</summary>
    private static string? CheckCgroupParent(string parent) =>
        parent.Split('/').Contains("..") || (!parent.StartsWith('/') && parent.Split('/').Contains("."))
            ? $"'{parent}' must be a path from the cgroup root, such as /orch"
        : !parent.StartsWith('/') && parent.EndsWith(".slice", StringComparison.Ordinal)
            ? $"'{parent}' is a systemd slice, and orch manages cgroups directly: use a path such as /orch"
        : null;

    private void Add(string flag, string? problem)
    {
        if (problem is not null)
            problems.Add(new(flag, problem));
    }

    private void Add(string flag, IEnumerable<string> found) => problems.AddRange(found.Select(p => new Problem(flag, p)));

    private void CheckRoots()
    {
        foreach (var (flag, path) in new[] { ("--data-root", options.DataRoot), ("--exec-root", options.ExecRoot) })
        {
            if (!Path.IsPathRooted(path))
                Add(flag, $"'{path}' must be an absolute path");
        }

        if (Path.IsPathRooted(options.DataRoot)
            && Path.TrimEndingDirectorySeparator(options.DataRoot) == Path.TrimEndingDirectorySeparator(options.ExecRoot))
            Add("--exec-root", "must not be the data root, because its contents are lost at a reboot");
        if (options.Hosts.Count == 0 && Path.Combine(options.ExecRoot, DaemonOptions.SocketName).Length > MaxSocketPathLength)
            Add("--exec-root", $"is too long: a socket's path has at most {MaxSocketPathLength} bytes");
    }

    /// <summary>Checks the defaults for containers.</summary>
    private void CheckDefaults()
    {
        var twice = options.LogOpts.Select(o => o.Split('=')[0]).GroupBy(o => o, StringComparer.Ordinal).Where(g => g.Count() > 1)
            .Select(g => g.Key).ToList();
        Add("--log-opt", twice.Select(o => $"'{o}' is set twice"));
        if (options.LogDriver.Length == 0)
            Add("--log-driver", "must not be empty");
        else if (twice.Count == 0)
            Add("--log-opt", LogOptions.Check(options.LogDriver, options.DefaultLog.Config));
        Add("--dns", options.Defaults.Dns.Where(d => !AddressText.TryRead(d, out _)).Select(d => $"'{d}' is not an IP address"));
        problems.AddRange(ResolverValidation.Check("--dns-search", options.Defaults.DnsSearch));
        problems.AddRange(ResolverValidation.Check("--dns-opt", options.Defaults.DnsOptions));
        if (options.Ip is { Length: > 0 } ip
            && !(AddressText.TryRead(ip, out var address) && address.AddressFamily == AddressFamily.InterNetwork))
            Add("--ip", $"'{ip}' is not an IPv4 address");
        var malformed = options.DefaultUlimits.Where(l => UlimitValidation.Parse(l) is null).ToList();
        Add("--default-ulimit", malformed.Select(UlimitValidation.Malformed));
        if (malformed.Count == 0)
            ResourcePlan.CheckUlimits(options.Ulimits, "--default-ulimit", problems);
    }

    /// <summary>Checks the settings for registries.</summary>
    private void CheckTransfers()
    {
        Add("--insecure-registry", options.InsecureRegistries.Select(RegistryPlan.CheckInsecure).OfType<string>());
        Add("--registry-mirror", options.RegistryMirrors.Select(RegistryPlan.CheckMirror).OfType<string>());
        foreach (var (flag, number) in new[]
        {
            ("--max-concurrent-downloads", options.MaxDownloads), ("--max-concurrent-uploads", options.MaxUploads),
            ("--max-download-attempts", options.DownloadAttempts),
        })
        {
            if (number < 0)
                Add(flag, $"'{number}' must not be negative");
        }

        foreach (var (flag, proxy) in new[] { ("--http-proxy", options.HttpProxy), ("--https-proxy", options.HttpsProxy) })
        {
            // The value may contain a password.
            if (proxy is { Length: > 0 } && !(Uri.TryCreate(proxy, UriKind.Absolute, out var address) && address.Host.Length > 0))
                Add(flag, "is not http://HOST:PORT");
        }
    }

    /// <summary>Checks that the TLS flags are complete if the API uses TCP, and not set if it does not.</summary>
    private void CheckTls()
    {
        (string Flag, string? File, string What)[] files =
        [
            (TlsFiles.AuthorityFlag, options.TlsAuthority, "the CA that issues the clients' certificates"),
            (TlsFiles.CertificateFlag, options.TlsCertificate, "the server's certificate"),
            (TlsFiles.KeyFlag, options.TlsKey, "the key of the server's certificate"),
        ];
        if (!options.Hosts.Any(ApiAddress.IsTcp))
        {
            if (options.TlsVerify)
                Add("--tlsverify", "only applies to TCP, but no --host is tcp://ADDRESS");
            foreach (var (flag, file, _) in files.Where(f => f.File is not null))
                Add(flag, "only applies to TCP, but no --host is tcp://ADDRESS");
        }
        else if (options.TlsVerify)
        {
            foreach (var (flag, _, what) in files.Where(f => f.File is null or ""))
                Add(flag, $"is missing: it must name the file with {what}");
        }
    }

    private string? CheckHost(string host)
    {
        if (ApiAddress.IsTcp(host))
        {
            if (ApiAddress.Listen(host, out var misread) is null)
                return $"'{host}' {misread}";
            return options.TlsVerify ? null
                : $"'{host}' is refused without --tlsverify: the API gives root access to this machine, so clients over TCP need a certificate. Add --tlsverify --tlscacert CA --tlscert CERTIFICATE --tlskey KEY";
        }

        if (host.StartsWith("fd://", StringComparison.Ordinal))
            return $"'{host}' asks for a socket of systemd, but orch opens its own: leave it out, or write unix:///var/run/docker.sock";
        if (!host.StartsWith("unix://", StringComparison.Ordinal))
            return $"'{host}' is neither unix://PATH nor tcp://ADDRESS:PORT";
        var path = host["unix://".Length..];
        return !Path.IsPathRooted(path) ? $"'{host}': the socket's path must be absolute"
            : path.Length > MaxSocketPathLength ? $"'{host}': a socket's path has at most {MaxSocketPathLength} bytes"
            : null;
    }
}
