<configuration>
  <!-- The tests provoke the failures that the lifecycle logs, and assert on their effects. -->
  <root level="OFF"/>
</configuration>
