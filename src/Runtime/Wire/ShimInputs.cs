using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Wire;

/// <summary>
/// The inputs of containers (masters of terminals, writing ends of stdins) that a shim inherits from the process that executed it. Its
/// environment lists them as numbers of open descriptors: <c>ID=5,ID=9</c>.
/// </summary>
public static class ShimInputs
{
    public const string VariableName = "ORCH_SHIM_INPUTS";

    public static string Variable(IEnumerable<(string Id, int Descriptor)> inputs) =>
        $"{VariableName}={string.Join(',', inputs.Select(i => string.Create(CultureInfo.InvariantCulture, $"{i.Id}={i.Descriptor}")))}";

    /// <summary>Takes the descriptors and removes the variable, so that neither containers nor later calls get them.</summary>
    public static IReadOnlyList<(string Id, SafeFileHandle File)> Receive()
    {
        var text = Environment.GetEnvironmentVariable(VariableName);
        Environment.SetEnvironmentVariable(VariableName, null);
        var found = new List<(string, SafeFileHandle)>();
        foreach (var one in (text ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            if (one.Split('=') is not [var id, var number] || !int.TryParse(number, CultureInfo.InvariantCulture, out var fd))
                continue;
            CurrentProcess.KeepOverExecute(fd, keep: false);
            found.Add((id, new SafeFileHandle(fd, ownsHandle: true)));
        }
        return found;
    }
}
