using Orchestrator.Cli.Commands.Systems;

namespace Orchestrator.Tests.Unit.Cli.Commands.Systems;

public sealed class CertificatesTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("orch-pki").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void Names_addresses_and_several_clients_are_fine() =>
        Assert.Empty(
            CertificatesCommand.Check(folder, ["engine.example", "192.0.2.7", "[2001:db8::7]", "2001:db8::8"], ["ann", "bob.smith"], 365));

    [Fact]
    public void Everything_that_is_wrong_is_reported_before_anything_is_made()
    {
        File.WriteAllText(Path.Combine(folder, "ca.pem"), "");
        Directory.CreateDirectory(Path.Combine(folder, "ann"));
        var problems = CertificatesCommand.Check(folder, ["tcp://h:1", "a b"], ["ann", "../bob", "server", "eve", "eve"], 4000);
        Assert.Equal(
            ["--client", "--client", "--client", "--client", "--days", "--host", "--host", "FOLDER"],
            problems.Select(p => p.Where).Order(StringComparer.Ordinal));
        Assert.Contains(
            problems,
            p => p.Message.EndsWith("ca-key.pem is missing, although the other file of the CA exists: restore it, or use another folder",
                StringComparison.Ordinal));
        Assert.Contains("give --host NAME for the daemon's certificate",
            Assert.Single(CertificatesCommand.Check(Path.Combine(folder, "new"), [], [], 1)).Message, StringComparison.Ordinal);
    }
}
