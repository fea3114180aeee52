using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Orchestrator.Linux;

namespace Orchestrator.Server;

/// <summary>
/// The portable form of the program is one file with all assemblies. .NET opens that file by its path when an assembly is first used, and
/// after an upgrade the path leads to another program. So a process that has to survive an upgrade loads all assemblies at its start.
/// </summary>
internal static class PortableBundle
{
    [UnconditionalSuppressMessage("SingleFile", "IL3000", Justification = "The empty location identifies the portable form.")]
    internal static void LoadBeforeUpgrade(string[] args)
    {
        if (RuntimeFeature.IsDynamicCodeSupported
            && Array.Exists(args, word => word is "daemon" or "shim" or "proxy" or "setup" or "upgrade")
            && typeof(PortableBundle).Assembly is { Location: "" } program)
        {
            LoadReferences(program, []);
            ProgramPages.ReleaseLoaded();
        }
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The portable form is not trimmed.")]
    internal static void LoadReferences(Assembly assembly, HashSet<string?> seen)
    {
        foreach (var name in assembly.GetReferencedAssemblies())
        {
            try
            {
                if (seen.Add(name.Name))
                    LoadReferences(Assembly.Load(name), seen);
            }
            catch (FileNotFoundException)
            {
                // The framework's facades forward types to optional packages, which the file does not contain.
            }
        }
    }
}
