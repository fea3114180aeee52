using Orchestrator.Manager.Acme.Protocol;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Acme;

/// <summary>One run of a hook, with the arguments of lego's <c>exec</c> provider: <c>HOOK present|cleanup RECORD VALUE</c>.</summary>
/// <param name="Record">The TXT record's name, with a final dot.</param>
internal sealed record DnsHookCall(string Hook, string Action, string Record, string Value)
{
    internal static DnsHookCall Present(string hook, string wildcard, string value) => new(hook, "present", RecordFor(wildcard), value);

    internal static DnsHookCall CleanUp(string hook, string wildcard, string value) => new(hook, "cleanup", RecordFor(wildcard), value);

    private static string RecordFor(string wildcard) => $"_acme-challenge{wildcard[1..]}.";
}

/// <summary>Runs the programs that set and remove the TXT records of DNS-01.</summary>
/// <remarks>
/// The API chooses only among the files that the host's administrator has put into one directory. No shell is involved, and the arguments
/// are a validated host name and a digest.
/// </remarks>
internal sealed class DnsHooks(string directory, TimeProvider time)
{
    internal const string DefaultDirectory = "/etc/orch/dns-hooks";

    /// <summary>A hook returns when the record is visible, which some providers take minutes for.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    private const int MaxErrorLength = 300;
    private const UnixFileMode WritableByOthers = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <exception cref="AcmeException">The hook could not be run, or has failed.</exception>
    internal async Task RunAsync(DnsHookCall call, CancellationToken stop)
    {
        try
        {
            var hook = new ChildProcess([Find(call), call.Action, call.Record, call.Value])
            {
                Folder = directory, Environment = ChildEnvironment.CreateWithProxies(),
            };
            var exit = await hook.RunAsync(Timeout, time, stop);
            var reason = exit.Errors[Math.Max(0, exit.Errors.Length - MaxErrorLength)..].Trim().Split('\n')[^1];
            if (exit.IsTimedOut)
                throw Failed(call, $"has not ended within {Timeout.TotalMinutes:0} minutes");
            if (exit.Code != 0)
                throw Failed(call, $"has failed with exit code {exit.Code}{(reason.Length > 0 ? ": " : "")}{reason}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw Failed(call, $"cannot be started: {failure.Message}", failure);
        }
    }

    private static AcmeException Failed(DnsHookCall call, string reason, Exception? inner = null) =>
        new(AcmeFault.Local, $"the DNS hook {call.Hook} {reason}", inner);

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
