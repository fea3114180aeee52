using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class FlagFieldsTests
{
    [Theory]
    [InlineData("a=1,b", "a=1|b")]
    [InlineData("\"a=1,2\",b=3", "a=1,2|b=3")]
    [InlineData("\"a=say \"\"hi\"\"\"", "a=say \"hi\"")]
    [InlineData("a=\"b\",,c,", "a=\"b\"|c")]
    public void A_value_is_one_CSV_record(string text, string fields) =>
        Assert.Equal(fields, string.Join('|', CsvField.Split(text).Select(one => one.Text)));

    [Fact]
    public void A_quoted_option_of_a_mount_keeps_its_commas()
    {
        var mount = MountFlag.Parse("src=a,dst=/a,volume-opt=type=nfs,\"volume-opt=o=addr=192.0.2.10,rw,nfsvers=4\"", "/");
        Assert.Equal(
            ["o addr=192.0.2.10,rw,nfsvers=4", "type nfs"], mount.VolumeOptions!.DriverConfig!.Options.Select(o => $"{o.Key} {o.Value}"));
    }

    [Fact]
    public void The_last_of_repeated_keys_counts_in_any_case() =>
        Assert.Equal(new BuildOutputTarget("local", "b"), BuildOutputTarget.Parse("type=local,dest=a,DEST=b"));

    [Fact]
    public void All_problems_are_named_at_once() => Assert.Equal(
        "invalid argument 'port=1,mode=fast' for --publish: invalid field 'port': use one of target, published, protocol, mode, host_ip, allow; "
        + "target is required; mode is 'fast': use one of ingress, host",
        Assert.Throws<CommandException>(() => PublishFlag.Parse("port=1,mode=fast")).Message);

    [Fact]
    public void An_open_quote_is_refused_without_its_value() => Assert.Equal(
        "--route: the field 'auth' is missing a closing double quote",
        Assert.Throws<CommandException>(() => FlagFields.Split("--route", "a.test,\"auth=secret")).Message);
}
