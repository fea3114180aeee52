using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Tests.Unit.Cli.Compose;

/// <summary>The readings that depend on the deployed stack or on its dialect.</summary>
public sealed class ComposeReaderTests
{
    private const string Named = "services: {a: {image: x, volumes: ['v:/v']}}\nvolumes: {v: {name: 'db-${COMPOSE_PROJECT_NAME}'}}\n";
    private const string Secret = "secrets: {s: {file: f}}\nservices:\n  a:\n    image: x\n    secrets: [s]\n    ";

    private string content = "data", mode = "644", warnings = "";

    [Fact]
    public void The_project_has_the_name_of_the_stack_at_every_deploy() => Assert.Equal("db-app", VolumeOf(Read(Named, Read(Named))));

    [Fact]
    public void A_Swarm_file_has_no_project_name() => Assert.Equal("db-", VolumeOf(Read(Named + "x-orch: {dialect: swarm}")));

    [Theory]
    [InlineData(@"A='it\'s' # it's", "A=it's")]
    [InlineData(@"A='C:\dir\' # it's", @"A=C:\dir\")]
    [InlineData("A:b", "A=b")]
    [InlineData("A:B=c", "A:B=c")]
    public void An_env_file_is_read_as_by_Compose(string line, string value)
    {
        content = line;
        Assert.Equal(value, Read("services: {a: {image: x, env_file: f}}").TaskTemplate.ContainerSpec!.Env.Single());
    }

    [Theory]
    [InlineData("664", "user: 70", "444 0", false)]
    [InlineData("775", "", "755 0", false)]
    [InlineData("600", "user: '70:70'", "600 70", true)]
    [InlineData("600", "user: postgres", "444 0", true)]
    [InlineData("600", "", "444 0", true)]
    public void A_secret_has_the_mode_of_its_file_unless_that_may_lock_its_program_out(string file, string user, string result, bool warns)
    {
        mode = file;
        Assert.Equal((result, warns), (ModeOf(Read(Secret + user)), warnings.Length > 0));
    }

    [Theory]
    [InlineData("600", "644")]
    [InlineData("755", "700")]
    public void The_umask_of_another_checkout_changes_no_secret(string first, string second)
    {
        mode = first;
        var deployed = Read(Secret + "user: 70");
        mode = second;
        Assert.Equal(ModeOf(deployed), ModeOf(Read(Secret + "user: 70", deployed)));
    }

    [Theory]
    [InlineData("compose", 0)]
    [InlineData("swarm", 1)]
    public void Only_a_service_of_Compose_has_a_name_beyond_a_label_of_DNS(string dialect, int problems) => Assert.Equal(
        problems,
        ServiceSpecValidation.Check(Read($"x-orch:\n  dialect: {dialect}\nservices:\n  {new string('a', 63)}:\n    image: x")).Count);

    private static string? VolumeOf(ServiceSpec spec) => spec.TaskTemplate.ContainerSpec!.Mounts[0].Source;

    private static string ModeOf(ServiceSpec spec)
    {
        var file = spec.TaskTemplate.ContainerSpec!.Secrets[0].File!;
        return $"{Convert.ToString(file.Mode, 8)} {file.Uid}";
    }

    private ServiceSpec Read(string stack, params ServiceSpec[] deployed)
    {
        var result = ComposeReader.Read(new ComposeInputs
        {
            Files = [new("stack.yml", Encoding.UTF8.GetBytes(stack), null)], Folder = "/stack", Deployed = new("app", deployed),
            ReadFile = path => Path.GetFileName(path) == "f" ? Encoding.UTF8.GetBytes(content) : null,
            FindMode = _ => (UnixFileMode)Convert.ToInt32(mode, 8),
        });
        Assert.Empty(result.Problems);
        warnings = string.Join('\n', result.Warnings);
        return StackConversion.Convert(result.File!, "app", prune: false).Services[0];
    }
}
