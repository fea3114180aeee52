using System.Collections.Immutable;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Runtime.Wire;

/// <summary>The shim's operations on itself.</summary>
public static class ControlOperations
{
    public const string ServiceName = "shim";
    public const string Hello = "hello";
    public const string Shutdown = "shutdown";
    public const string Become = "become";
}

/// <summary>A shim's identity.</summary>
/// <param name="Version">The program's version, for people.</param>
/// <param name="Protocol">Increased when daemons and shims of different versions would misunderstand each other.</param>
/// <param name="Build">Distinguishes two builds of one version. Empty for shims from before this member existed.</param>
public sealed record ShimIdentity(string Version, int Pid, int Protocol, string Build = "")
{
    public const int CurrentProtocol = 1;

    public static string ThisBuild { get; } = typeof(ShimIdentity).Module.ModuleVersionId.ToString();
}

/// <summary>The program that replaces the shim in its process: its path and arguments, and its environment.</summary>
public sealed record ShimProgram(ImmutableArray<string> Arguments, ImmutableArray<string> Environment);

[JsonTypes(typeof(ShimIdentity), typeof(ShimProgram), typeof(Launch.ProxyLaunch))]
public static partial class ShimJson;
