using System.Text;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Shim.Oci;

namespace Orchestrator.Shim;

/// <summary>
/// <c>orch runtime</c>: an OCI runtime with runc's command line, for Podman, containerd and dockerd. It needs neither daemon nor shim.
/// </summary>
public static class RuntimeHost
{
    private const string DefaultRoot = "/run/orch/runtime";

    /// <summary>Runs one command and returns the exit code.</summary>
    public static int Run(IReadOnlyList<string> arguments, string version)
    {
        using var output = new StreamWriter(new StandardStream(1), new UTF8Encoding(false), 4096);
        using var stderr = new StreamWriter(new StandardStream(2), new UTF8Encoding(false), 1024) { AutoFlush = true };
        var report = new RuncLogWriter(TimeProvider.System, stderr);
        try
        {
            var call = RuntimeArguments.Parse(arguments);
            report.Configure(call);
            if (call.Version)
                output.Write(RuntimeFeatures.Version(version));
            else if (call.Help)
                output.Write(RuntimeArguments.Usage(call.Verb));
            else
                return Do(call, report, output, version);
            return 0;
        }
        catch (Exception error) when (error is RuntimeException or IOException or UnauthorizedAccessException
            or System.Net.Sockets.SocketException)
        {
            report.Error(error.Message);
            return 1;
        }
    }

    private static int Do(RuntimeArguments call, RuncLogWriter report, StreamWriter output, string version)
    {
        if (call.Verb!.Name == "features")
        {
            output.WriteLine(RuntimeFeatures.Features(version));
            return 0;
        }
        if (call.Verb.Name == "spec")
        {
            SpecFile.Write(call.Get("bundle") ?? ".");
            return 0;
        }
        if (Environment.UserName != "root" || call.Get("rootless") is not (null or "auto" or "false"))
            throw new RuntimeException("orch runtime needs root: containers of other users are not supported");
        CurrentProcess.SetNonDumpable();
        var root = Path.GetFullPath(call.Get("root") ?? DefaultRoot);
        LifecycleCommands Lifecycle() => new(call, root, report, TimeProvider.System);
        InspectCommands Inspect() => new(call, root, report, output);
        return call.Verb.Name switch
        {
            "create" => Lifecycle().Create(),
            "run" => Lifecycle().Run(),
            "start" => Lifecycle().Start(),
            "kill" => Lifecycle().Kill(),
            "delete" => Lifecycle().Delete(),
            "exec" => new RuntimeExecCommand(call, root, report).Run(),
            "state" => Inspect().State(),
            "list" => Inspect().List(),
            "ps" => Inspect().Processes(),
            "pause" => Inspect().Pause(),
            "resume" => Inspect().Resume(),
            "update" => Inspect().Update(),
            "events" => Inspect().Events(),
            _ => throw new System.Diagnostics.UnreachableException(),
        };
    }
}
