using Orchestrator.Cli.Commands;
using Orchestrator.Daemon;
using Orchestrator.Linux;
using Orchestrator.Proxy;
using Orchestrator.Server.Local;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shim;

namespace Orchestrator.Server;

/// <summary>The <c>orch</c> program for Linux hosts: daemon, shim, proxy and client in one file.</summary>
internal static class Program
{
    /// <summary>Handles <c>--version</c> before anything slow is loaded, because scripts often ask for it.</summary>
    private static int Main(string[] args)
    {
        if (args is ["--version" or "-v"])
            return CommandLine.PrintVersion(new LinuxTerminal());
        PortableBundle.LoadBeforeUpgrade(args);
        if (args is ["shim", .. var shim])
            return ShimHost.RunAsync(shim, Release.Version).GetAwaiter().GetResult();
        if (args is ["proxy", .. var proxy])
            return ProxyHost.RunAsync(proxy).GetAwaiter().GetResult();
        if (args is [ShareRelay.Command, .. var relay])
            return ShareRelay.RunAsync(relay).GetAwaiter().GetResult();
        var isDaemon = args.Contains("daemon");
        if (isDaemon)
            CurrentProcess.ShareHeapArenas();
        var code = args is ["runtime", .. var runtime]
            ? RuntimeHost.Run(runtime, Release.Version)
            : CommandLine.RunAsync(args, HostCommands.CreateShell(), CancellationToken.None).GetAwaiter().GetResult();
        // A command has written its output and ended its work, so the process can exit at once. The daemon exits through the framework.
        if (!isDaemon)
            CurrentProcess.Exit(code);
        return code;
    }
}
