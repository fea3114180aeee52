using System.Reflection;
using System.Runtime.Loader;
using Orchestrator.Server;

namespace Orchestrator.Tests.Unit.Server;

public sealed class PortableBundleTests
{
    [Fact]
    public void Indirect_references_are_loaded_too()
    {
        PortableBundle.LoadReferences(Assembly.Load("Orchestrator.Proxy"), []);
        Assert.Superset(
            new HashSet<string?> { "Cronos", "System.IO.Compression.Brotli" },
            AssemblyLoadContext.Default.Assemblies.Select(assembly => assembly.GetName().Name).ToHashSet());
    }
}
