using System.Text.RegularExpressions;

namespace Orchestrator.Cli.Output;

/// <summary>
/// Rewords errors for a terminal, so that they begin with their cause and give it once. The API and pipes keep Docker's words, which
/// scripts compare. Nodes of every version report errors only as text, so the text decides.
/// </summary>
internal static partial class ErrorText
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    /// <param name="error">One line, which may have other words before and after the error.</param>
    internal static string Simplify(string error)
    {
        error = RuntimeFailure().Replace(error, "${cause}");
        error = MissingProgram().Replace(error, "the image has no program \"${program}\"");
        error = OutOfMemory().Replace(error, "out of memory: killed at its memory limit");
        error = ExitCode().Replace(error, match => Exit(match.Groups["code"].Value));
        error = MissingImage().Replace(error, "no manager has the image ${image}, and ${reason}");
        error = RegistryUrl().Replace(error, "");
        error = RepeatedRegistryFailure().Replace(error, "${failure}");
        error = MissingBindSource().Replace(error, "the node has no ${path}, the source of a bind mount");
        error = NoNode().Replace(error, "no suitable node: ${reasons}");
        error = FailedUpdate().Replace(error, "${outcome}");
        error = DaemonPrefix().Replace(error, "Error: ");
        return RedundantPrefix().Replace(error, "");
    }

    /// <summary>A shell, and the runtime, report a signal as 128 plus its number.</summary>
    private static string Exit(string code) => $"the program exited with code {code}" + code switch
    {
        "134" => " (SIGABRT)",
        "137" => " (SIGKILL)",
        "139" => " (SIGSEGV)",
        "143" => " (SIGTERM)",
        _ => "",
    };

    [GeneratedRegex("OCI runtime exec failed: exec failed: unable to start container process: (?<cause>.*?): unknown", Options)]
    private static partial Regex RuntimeFailure();

    [GeneratedRegex(
        """exec: "(?<program>[^"]+)": (executable file not found in \$PATH|stat \k<program>: no such file or directory)""", Options)]
    private static partial Regex MissingProgram();

    [GeneratedRegex(@"(task: )?non-zero exit \(\d+\): out of memory, the limit was reached", Options)]
    private static partial Regex OutOfMemory();

    [GeneratedRegex(@"(task: )?non-zero exit \((?<code>\d+)\)", Options)]
    private static partial Regex ExitCode();

    [GeneratedRegex(@"No such image: (?<image>\S+) \(no manager has it; (?<reason>([^()]|\([^()]*\))*)\)", Options)]
    private static partial Regex MissingImage();

    [GeneratedRegex(@"(?<=\bregistry \S+) at https?://\S+(?= cannot be reached)", Options)]
    private static partial Regex RegistryUrl();

    /// <summary>A registry that may lack TLS is tried with both schemes.</summary>
    [GeneratedRegex(@"(?<failure>registry \S+ cannot be reached: [^;]+); \k<failure>", Options)]
    private static partial Regex RepeatedRegistryFailure();

    [GeneratedRegex("""invalid mount config for type "bind": bind source path does not exist: (?<path>[^;(]*[^;( ])""", Options)]
    private static partial Regex MissingBindSource();

    [GeneratedRegex(@"no suitable node \((?<reasons>([^()]|\([^()]*\))*)\)", Options)]
    private static partial Regex NoNode();

    [GeneratedRegex(@"(?<outcome>(update|rollback) (paused|rolled back)) due to failure or early termination of task \w+", Options)]
    private static partial Regex FailedUpdate();

    [GeneratedRegex("^Error response from daemon: ", Options)]
    private static partial Regex DaemonPrefix();

    [GeneratedRegex(
        "(?<=^|: )task: |unhealthy container: (?=(the|its) health check )"
        + @"|the (?<subject>update|rollback) is paused: (?=\k<subject> paused)", Options)]
    private static partial Regex RedundantPrefix();
}
