namespace Orchestrator.Tests.Support;

/// <summary>
/// Installs clients once into <c>build/clients</c>, each in the version that its name gives. A client that cannot be installed skips its
/// test.
/// </summary>
internal static class ClientPrograms
{
    /// <summary>Longer than the wait for apt's locks.</summary>
    private static readonly TimeSpan InstallTimeout = TimeSpan.FromMinutes(20);

    private static readonly string installed = Checkout.At("build/clients");
    private static readonly SemaphoreSlim turn = new(1);

    /// <summary>Installs the packages of a directory's <c>package-lock.json</c>, and returns their directory.</summary>
    internal static async Task<string> NpmAsync(string folder = "tests/acceptance/Clients/Npm")
    {
        var wanted = Checkout.At(folder);
        var version = Convert.ToHexStringLower(
            System.Security.Cryptography.SHA256.HashData(await File.ReadAllBytesAsync($"{wanted}/package-lock.json")))[..12];
        return await OnceAsync($"npm-{version}", "npm",
            "set -e; cp \"$1\"/package*.json \"$2\"; cd \"$2\"; npm ci --ignore-scripts --no-audit --no-fund", wanted)
            + "/node_modules";
    }

    /// <summary>Installs a program of a conda-forge package, and returns its path.</summary>
    /// <param name="program">Null: it has the package's name.</param>
    internal static async Task<string> CondaAsync(string name, string version, string? program = null) =>
        await OnceAsync($"{name}-{version}", "micromamba", "micromamba create -y -p \"$2\" -c conda-forge \"$1\"", $"{name}={version}")
            + $"/bin/{program ?? name}";

    /// <summary>
    /// Unpacks a Debian package without installing it, so that its service does not start, and returns the program's path.
    /// </summary>
    internal static async Task<string> DebianAsync(string package, string program, string folder = "usr/bin") =>
        await OnceAsync(
            package, "apt-get",
            $"set -e; cd \"$2\"; apt-get download {package} || (\"$1\" update && apt-get download {package}); dpkg -x ./*.deb .; rm ./*.deb",
            Checkout.At("scripts/apt-get"))
            + $"/{folder}/{program}";

    /// <summary>Runs a script that fills a new folder, its second argument, unless an earlier run did.</summary>
    private static async Task<string> OnceAsync(string name, string installer, string script, string argument)
    {
        var folder = Path.Combine(installed, name);
        await turn.WaitAsync(TestContext.Current.CancellationToken);
        try
        {
            if (Directory.Exists(folder))
                return folder;
            Assert.SkipUnless(Has(installer), $"{installer} is not on this machine, which would install {name}");
            var part = Directory.CreateDirectory($"{folder}.part{Environment.ProcessId}").FullName;
            var ran = await Shell.RunAsync("sh", ["-c", script, "install", argument, part], limit: InstallTimeout);
            if (ran.ExitCode == 0)
                Directory.Move(part, folder);
            else
                Directory.Delete(part, recursive: true);
            Assert.SkipWhen(ran.ExitCode != 0, $"{installer} cannot install {name}: {ran.Output}{ran.Error}");
            return folder;
        }
        finally
        {
            turn.Release();
        }
    }

    /// <summary>Whether a program is on PATH.</summary>
    internal static bool Has(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(d => File.Exists(Path.Combine(d, program)));
}
