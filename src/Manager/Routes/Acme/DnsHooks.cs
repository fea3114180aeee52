using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.Routes.DnsRecords;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>One run of a hook, with the arguments of lego's <c>exec</c> provider: <c>HOOK present|cleanup RECORD VALUE</c>.</summary>
/// <param name="Record">The TXT record's name, with a final dot.</param>
internal sealed record DnsHookCall(string Hook, string Action, string Record, string Value)
{
    internal const string PresentAction = "present";

    private const string Label = "_acme-challenge.";

    /// <summary>No file of a hook has a colon in its name.</summary>
    private const string ProviderPrefix = "lexicon:";

    /// <summary>The provider that stands in place of a hook; null for a hook.</summary>
    internal string? Provider => Hook.StartsWith(ProviderPrefix, StringComparison.Ordinal) ? Hook[ProviderPrefix.Length..] : null;

    /// <summary>The secret with the provider's login.</summary>
    internal byte[]? Login { get; init; }

    /// <inheritdoc cref="AcmeConfig.DnsImage"/>
    internal string? Image { get; init; }

    /// <summary>The name has a certificate, so the provider has worked before.</summary>
    internal bool IsRenewal { get; init; }

    /// <summary>Null if the settings name neither a hook nor a provider.</summary>
    internal static string? FindHook(AcmeConfig? config) =>
        config?.DnsProvider is { } provider ? ProviderPrefix + provider : config?.DnsHook is { Length: > 0 } hook ? hook : null;

    internal static DnsHookCall Present(string hook, string host, string value) => new(hook, PresentAction, RecordFor(host), value);

    internal static DnsHookCall CleanUp(string hook, string host, string value) => new(hook, "cleanup", RecordFor(host), value);

    private static string RecordFor(string host) => $"{Label}{(HostNames.IsWildcard(host) ? host[2..] : host)}.";
}

/// <summary>Runs the programs that set and remove the TXT records of DNS-01.</summary>
/// <remarks>
/// The API chooses only among the files that the host's administrator has put into one directory. No shell is involved, and the arguments
/// are a validated host name and a digest.
/// </remarks>
internal sealed class DnsHooks(string directory, TimeProvider time)
{
    internal const string DefaultDirectory = "/etc/orch/dns-hooks";

    private const UnixFileMode WritableByOthers = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <exception cref="AcmeException">The hook could not be run, or has failed.</exception>
    internal async Task RunAsync(DnsHookCall call, CancellationToken stop)
    {
        var hook = new ChildProcess([Find(call), call.Action, call.Record, call.Value])
        {
            Folder = directory, Environment = ChildEnvironment.CreateWithProxies(),
        };
        try
        {
            await DnsProgram.RunAsync(hook, $"the DNS hook {call.Hook}", errors => errors, time, stop);
        }
        catch (DnsException failure)
        {
            throw new AcmeException(AcmeFault.Local, failure.Message, failure);
        }
    }

    private static AcmeException Failed(DnsHookCall call, string reason) => new(AcmeFault.Local, $"the DNS hook {call.Hook} {reason}");

    private string Find(DnsHookCall call)
    {
        if (call.Hook is "" or ['.', ..] || !call.Hook.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.'))
            throw Failed(call, $"is not the name of a file in {directory}");
        var path = Path.Combine(directory, call.Hook);
        if (!File.Exists(path))
            throw Failed(call, $"is missing on the leading manager: install it as {path} on every manager");
        var mode = File.GetUnixFileMode(path);
        if (((mode | File.GetUnixFileMode(directory)) & WritableByOthers) != UnixFileMode.None)
            throw Failed(call, $"is not run, because other users can change it: run \"chmod go-w {directory} {path}\"");
        return (mode & Executable) != UnixFileMode.None ? path : throw Failed(call, $"cannot be started: run \"chmod u+x {path}\"");
    }
}
