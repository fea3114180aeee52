using Orchestrator.Daemon.Settings;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Daemon.Metrics.Otlp;

public sealed class OtlpVariablesTests
{
    private readonly List<Problem> problems = [];

    private OtlpSettings? Read(string? endpoint, params (string Name, string Value)[] variables) =>
        new OtlpVariables(variables.ToDictionary(v => v.Name, v => v.Value, StringComparer.Ordinal).GetValueOrDefault, problems)
            .Read(endpoint);

    [Theory]
    [InlineData(null, "http://c:4318", null, "http://c:4318/v1/metrics")]
    [InlineData(null, "https://c/otlp/", null, "https://c/otlp/v1/metrics")]
    [InlineData(null, "http://c:4318", "http://m/in?key=1", "http://m/in?key=1")]
    [InlineData(null, "http://c:4318", "http://m", "http://m/")]
    [InlineData("http://own:4318", "http://c:4318", "http://m/in", "http://own:4318/v1/metrics")]
    [InlineData("", "http://c:4318", null, null)]
    [InlineData(null, "", " ", null)]
    [InlineData(null, null, null, null)]
    public void The_setting_wins_over_the_variable_for_metrics_and_that_over_the_general_one(
        string? setting, string? general, string? metrics, string? address)
    {
        Assert.Equal(
            address, Read(setting, ("OTEL_EXPORTER_OTLP_ENDPOINT", general!),
                ("OTEL_EXPORTER_OTLP_METRICS_ENDPOINT", metrics!))?.Address.AbsoluteUri);
        Assert.Empty(problems);
    }

    [Fact]
    public void The_variables_set_the_export_options_and_the_resource_attributes()
    {
        var settings = Read(
            "http://c:4318", ("OTEL_EXPORTER_OTLP_HEADERS", "api-key=a%2Cb==, x=1"), ("OTEL_METRIC_EXPORT_INTERVAL", "5000"),
            ("OTEL_EXPORTER_OTLP_TIMEOUT", "300"),
            ("OTEL_EXPORTER_OTLP_COMPRESSION", "gzip"), ("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf"), ("OTEL_SERVICE_NAME", "edge"),
            ("OTEL_RESOURCE_ATTRIBUTES", "service.name=other,deployment.environment.name=test"));
        Assert.Empty(problems);
        Assert.NotNull(settings);
        Assert.Equal([new("api-key", "a,b=="), new("x", "1")], settings.Headers);
        Assert.Equal((TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(300), true), (settings.Interval, settings.Timeout, settings.Gzip));
        Assert.Equal([new("deployment.environment.name", "test"), new("service.name", "edge")], settings.Resource);
    }

    [Theory]
    [InlineData("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc", "'grpc' is not supported: orch sends metrics by http/protobuf only")]
    [InlineData("OTEL_EXPORTER_OTLP_METRICS_PROTOCOL", "http/json", "'http/json' is not supported")]
    [InlineData("OTEL_EXPORTER_OTLP_CERTIFICATE", "/ca.pem", "'/ca.pem' is not supported: orch trusts the CAs that this host trusts")]
    [InlineData("OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE", "delta", "'delta' is not supported")]
    [InlineData("OTEL_EXPORTER_OTLP_COMPRESSION", "zstd", "'zstd' is not one of gzip, none")]
    [InlineData("OTEL_METRIC_EXPORT_INTERVAL", "60", "'60' is not a number of milliseconds from 1000 to")]
    [InlineData("OTEL_METRIC_EXPORT_INTERVAL", "1m", "'1m' is not a number of milliseconds")]
    [InlineData("OTEL_EXPORTER_OTLP_HEADERS", "a=1,Bearer secret", "item 2 is not key=value")]
    [InlineData("OTEL_EXPORTER_OTLP_HEADERS", "a b=secret", "'a b' cannot be a header")]
    [InlineData("OTEL_EXPORTER_OTLP_HEADERS", "Content-Type=secret", "'Content-Type' cannot be a header")]
    [InlineData("OTEL_EXPORTER_OTLP_HEADERS", "a=secret%0A", "the value of 'a' has characters")]
    [InlineData("OTEL_RESOURCE_ATTRIBUTES", "a=1,a=2", "'a' is set twice")]
    public void A_value_that_cannot_work_is_refused_by_its_variable(string name, string value, string message)
    {
        Read("http://c:4318", (name, value));
        var problem = Assert.Single(problems);
        Assert.Equal(name, problem.Where);
        Assert.StartsWith(message, problem.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", problem.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("collector:4318")]
    [InlineData("grpc://c:4317")]
    [InlineData("127.0.0.1")]
    [InlineData("http://user:secret@c")]
    public void An_endpoint_that_is_no_web_address_is_refused(string endpoint)
    {
        Assert.Null(Read(endpoint));
        Assert.Null(Read(null, ("OTEL_EXPORTER_OTLP_ENDPOINT", endpoint)));
        Assert.Equal(["--otlp-endpoint", "OTEL_EXPORTER_OTLP_ENDPOINT"], problems.Select(p => p.Where));
        Assert.DoesNotContain(problems, p => p.Message.Contains("secret", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("OTEL_SDK_DISABLED", "true")]
    [InlineData("OTEL_METRICS_EXPORTER", "none")]
    public void The_environment_can_switch_off_its_own_endpoint_but_not_the_setting(string name, string value)
    {
        Assert.Null(Read(null, ("OTEL_EXPORTER_OTLP_ENDPOINT", "http://c:4318"), (name, value)));
        Assert.NotNull(Read("http://c:4318", (name, value)));
        Assert.Empty(problems);
    }
}
